/** Shortens a manifest for the log, the job table and clients, which must not grow with the number of folders. */
import { createHash, type Hash } from "node:crypto";
import { basename, dirname, extname } from "node:path";
import type { InputFiles, Manifest, ManifestFile, ManifestHead, ManifestPart } from "@fanfold/stores";
import { isValueFolder } from "@fanfold/stores";
import { manifestOf, type PublishRequest } from "./publish-request.js";

/**
 * The maximum number of files in partition folders that a job's result lists individually. Their entries take
 * about 1.5 MB.
 */
const namedFilesMax = 10_000;

/** Summarizes all files of a table. `name` is a glob, and `sha256` is the hash of their hashes. */
interface TableEntry extends Pick<ManifestFile, "name" | "bytes" | "records" | "sha256"> {
  readonly count: number;
}

export interface ShortManifest extends Omit<Manifest, "files" | "replaces"> {
  /** One entry per file, or one for a whole table if it has very many files. */
  readonly files: readonly (ManifestFile | TableEntry)[];
}

export async function shortManifest(
  parts: AsyncIterable<ManifestPart> | Iterable<ManifestPart>,
): Promise<ShortManifest> {
  const named: ManifestFile[] = [];
  const tables = new Tables();
  let last: ManifestPart = {};
  for await (last of parts) {
    for (const file of last.files ?? []) {
      if (isOfMany(file.name)) tables.add(file);
      if (!isOfMany(file.name) || tables.files <= namedFilesMax) named.push(file);
    }
  }
  const { replaces: _, ...manifest } = last as Manifest;
  if (tables.files <= namedFilesMax) return { ...manifest, files: named };
  return { ...manifest, files: [...named.filter(({ name }) => !isOfMany(name)), ...tables.entries()] };
}

export function manifestWith(
  request: PublishRequest,
  files: readonly ManifestFile[],
): Promise<ShortManifest> {
  return shortManifest([{ ...manifestOf(request), files }]);
}

/** Returns the manifest of a job that has published a whole output, without what later updates have added. */
export async function wholeManifest(
  parts: AsyncIterable<ManifestPart>,
  request: PublishRequest,
): Promise<ShortManifest> {
  async function* own(): AsyncGenerator<ManifestPart> {
    for await (const part of parts)
      yield { ...part, files: part.files?.filter(({ jobId }) => jobId === undefined) ?? [] };
  }
  const manifest = await shortManifest(own());
  return manifest.jobId === request.jobId ? manifest : { ...manifestOf(request), files: manifest.files };
}

/**
 * Returns whether a file is of a kind whose number depends on the data: it is in a partition folder, or its
 * name comes from a row.
 */
function isOfMany(name: string): boolean {
  return isValueFolder(name) || !/(?:^|\/)part-[^/]+$|^[^/]+-\d{5,}\.[^/]+$/.test(name);
}

class Tables {
  files = 0;
  readonly #totals = new Map<
    string,
    { bytes: number; records: number; count: number; readonly hash: Hash }
  >();

  add({ name, bytes, records, sha256 }: ManifestFile): void {
    const isInTable = isValueFolder(name) && basename(name).startsWith("part-");
    const glob = isInTable ? `${dirname(name).replaceAll(/=[^/]*/g, "=*")}/*${extname(name)}` : "**";
    const totals = this.#totals.get(glob) ?? { bytes: 0, records: 0, count: 0, hash: createHash("sha256") };
    this.#totals.set(glob, totals);
    totals.bytes += bytes;
    totals.records += records;
    totals.count += 1;
    totals.hash.update(sha256);
    this.files += 1;
  }

  entries(): TableEntry[] {
    return [...this.#totals].map(([name, { hash, ...totals }]) => ({
      name,
      ...totals,
      sha256: hash.digest("hex"),
    }));
  }
}

/** Yields the parts of a manifest whose head has been read. The head of a short one is all of it, and that of a long one has no files. */
export async function* partsOf(
  files: InputFiles,
  name: string,
  head: ManifestHead | undefined,
): AsyncGenerator<ManifestPart> {
  if ((head as ManifestPart | undefined)?.files?.length) yield head!;
  else yield* files.parts(name);
}

/** Returns the output that a file belongs to: its top folder, or else the first word of its name. */
export function tableOf(name: string): string {
  const [first = "", ...others] = name.split("/");
  if (others.length > 0) return isValueFolder(first) ? "part" : first;
  return first.split("-")[0]!;
}

export async function* filesOf(parts: AsyncIterable<ManifestPart>): AsyncGenerator<ManifestFile> {
  for await (const { files = [] } of parts) yield* files;
}
