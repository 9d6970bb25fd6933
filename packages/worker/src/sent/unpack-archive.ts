/**
 * Unpacks the packages and files of a job. Any client can forge an archive, so nothing is written outside its folder:
 * paths have no `..`, links are made last, and no path leads through a link.
 */
import { type FileHandle, mkdir, mkdtemp, open, rename, rm, stat, symlink } from "node:fs/promises";
import { basename, dirname, join, relative } from "node:path";
import { FanfoldError } from "@fanfold/job";
import { outputError } from "@fanfold/stores";
import { type ArchiveIndex, sentMax } from "./pack-archive.js";
import { archiveDirOf, rootDirOf, type SentArchive, type SentList } from "./sent-list.js";

export interface PartSource {
  fetch(digest: string): Promise<Uint8Array>;
  /** Called with the size of the archive before anything is written. It throws if there is no room. */
  reserve?(bytes: number): void;
}

/** Creates the folder `dir` with all of the archive's entries, or not at all. @throws `JOB_LOAD_FAILED`, `PATH_ESCAPES`, `DISK_FULL` */
export async function unpackArchive({ parts }: SentArchive, dir: string, source: PartSource): Promise<void> {
  const { files, folders, links } = indexOf(await source.fetch(parts[0]!));
  const bytes = files.reduce((sum, [, size]) => sum + size, 0);
  if (!(bytes <= sentMax.bytes) || files.length + folders.length > sentMax.files) throw damaged();
  checkPaths([...folders, ...files.map(([path]) => path), ...links.map(([, target]) => target)], links);
  source.reserve?.(bytes);
  const contents = new Contents(parts.slice(1), source);
  await createAtomically(dir, async (staged) => {
    for (const path of folders) await mkdir(join(staged, path), { recursive: true });
    for (const [path, size, isExecutable] of files) {
      // The files are read-only, because later jobs use them too.
      const file = await open(join(staged, path), "wx", isExecutable ? 0o555 : 0o444);
      await contents.copy(size, file).finally(() => file.close());
    }
    for (const [path, target] of links) await link(join(staged, path), join(staged, target));
  });
}

/** Gives a bundle's unpacked files the paths that they have on the client, below the bundle's root folder. @throws `PATH_ESCAPES` */
export async function linkFiles(bundlePath: string, { folder, files }: SentList): Promise<void> {
  if (files.length === 0) return;
  if (!files.every(({ path }) => path.startsWith("/"))) throw damaged();
  checkPaths(
    [],
    files.map(({ path }) => [path.slice(1), ""] as const),
  );
  await createAtomically(rootDirOf(bundlePath), async (root) => {
    // Code may reach a file through its own folder, as in `${__dirname}/../models`.
    if (!files.some(({ path }) => `${folder}/`.startsWith(`${path}/`)))
      await mkdir(join(root, join("/", folder)), { recursive: true });
    for (const file of files)
      await link(join(root, file.path), join(archiveDirOf(bundlePath, file), basename(file.path)));
  });
}

/** Fills a folder under another name and renames it. Another process may create the same folder meanwhile. */
async function createAtomically(dir: string, fill: (staged: string) => Promise<void>): Promise<void> {
  let staged: string | undefined;
  try {
    staged = await mkdtemp(`${dir}.new-`);
    await fill(staged);
    await rename(staged, dir);
  } catch (error) {
    if (staged !== undefined) await rm(staged, { recursive: true, force: true }).catch(() => undefined);
    if ((await stat(dir).catch(() => undefined)) === undefined)
      throw error instanceof FanfoldError ? error : outputError(dir, error, "temporary files");
  }
}

async function link(path: string, target: string): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  await symlink(relative(dirname(path), target), path);
}

/** @throws `PATH_ESCAPES` */
function checkPaths(paths: readonly string[], links: ArchiveIndex["links"]): void {
  // File systems may ignore case, and the Unicode form of a name.
  const folded = (path: string): string => path.normalize().toUpperCase().toLowerCase();
  const linked = new Set(links.map(([path]) => folded(path)));
  for (const path of [...paths, ...links.map(([own]) => own)]) {
    const names = path.split("/");
    const isPlain = names.every((name) => name !== "" && name !== "." && name !== "..");
    if (isPlain && !names.some((_, at) => linked.has(folded(names.slice(0, at).join("/"))))) continue;
    throw new FanfoldError(
      "PATH_ESCAPES",
      `The job's files include ${JSON.stringify(path)}, which may lead out of their folder.`,
    );
  }
}

function indexOf(bytes: Uint8Array): ArchiveIndex {
  try {
    const index = JSON.parse(Buffer.from(bytes).toString()) as ArchiveIndex;
    const texts = [...index.folders, ...index.files.map(([path]) => path), ...index.links.flat()];
    const hasSizes = index.files.every(([, size]) => Number.isSafeInteger(size) && size >= 0);
    if (hasSizes && texts.every((text) => typeof text === "string")) return index;
  } catch {
    // Reported below.
  }
  throw damaged();
}

function damaged(): FanfoldError {
  return new FanfoldError(
    "JOB_LOAD_FAILED",
    "The job's packages or files are damaged. Submit the job again.",
  );
}

/** Reads the parts in turn. The next one is fetched while the current one is written. */
class Contents {
  readonly #digests: string[];
  readonly #source: PartSource;
  #rest: Uint8Array = new Uint8Array();
  #next: Promise<Uint8Array> | undefined;

  constructor(digests: string[], source: PartSource) {
    this.#digests = digests;
    this.#source = source;
    this.#fetchNext();
  }

  #fetchNext(): void {
    const digest = this.#digests.shift();
    this.#next = digest === undefined ? undefined : this.#source.fetch(digest);
    // Nobody awaits it if writing fails first.
    this.#next?.catch(() => undefined);
  }

  async copy(bytes: number, file: FileHandle): Promise<void> {
    for (let left = bytes; left > 0;) {
      if (this.#rest.length === 0) {
        if (this.#next === undefined) throw damaged();
        this.#rest = await this.#next;
        this.#fetchNext();
      }
      const { bytesWritten } = await file.write(this.#rest, 0, Math.min(left, this.#rest.length));
      this.#rest = this.#rest.subarray(bytesWritten);
      left -= bytesWritten;
    }
  }
}
