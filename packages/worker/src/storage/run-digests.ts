/** The digests by which outputs tell one run from another: that of a key (`marks.ts` in `job`), and the `Origin` of an append without one. */
import { createHash, type Hash, hash } from "node:crypto";
import { createReadStream } from "node:fs";
import { isAbsolute, relative } from "node:path";
import { buffer } from "node:stream/consumers";
import { isDeepStrictEqual } from "node:util";
import { keyDigestOf, type Origin, type Split, withoutQuery } from "@fanfold/job";
import { isStandardInput } from "@fanfold/stores";
import { givenRecordsReader, type TableInput } from "@fanfold/tables";

export interface RunIdentity {
  readonly name: string;
  readonly params: unknown;
  readonly isScheduled?: boolean;
  /** The arguments of a script. They may select its rows, but a script that loops over days has the same ones for each key. */
  readonly words?: readonly string[];
  /** For each input of a script: whether it is a stream, whose path means nothing. */
  readonly areStreams?: readonly boolean[];
}

const signature = /[?&][\w-]*(?:sig|signature|token)=/i;

/** A match of the content only makes a run ask, so a sample is enough. */
const sample = { files: 16, bytes: 64 * 1024 } as const;

type SampledFile = Pick<Split["ranges"][number], "path" | "fileBytes">;

export class RunDigests {
  readonly #run: RunIdentity;
  /** The paths of each input. Those on a disk are relative to the output, so that a project can move. */
  readonly #paths: readonly (readonly string[])[];
  readonly #sources: readonly TableInput[];
  readonly #files: Hash = createHash("sha256");
  readonly #sampled: SampledFile[] = [];

  constructor(run: RunIdentity, sources: readonly TableInput[], out: string | null) {
    this.#run = run;
    this.#sources = sources;
    const named = (path: string): string => {
      if (isAbsolute(path)) return out !== null && isAbsolute(out) ? relative(out, path) : path;
      return signature.test(path) ? withoutQuery(path) : path;
    };
    this.#paths = sources.map(({ inputs, reader }, index) =>
      run.areStreams?.[index] || isDeepStrictEqual(reader, givenRecordsReader)
        ? []
        : inputs.filter((path) => !isStandardInput(path)).map(named),
    );
  }

  /** Returns the mark of a key. It has the content of the files that `see` has had. */
  async ofKey({ name, key }: { readonly name: string; readonly key: string }): Promise<number> {
    // Two jobs whose inputs have no paths are not known to read the same.
    const inputs = [
      ...new Set(this.#paths.flatMap((paths) => (paths.length > 0 ? paths : `job ${name}`))),
    ].sort();
    // The key of a schedule stands for its due time, which may have moved.
    const params = this.#run.isScheduled
      ? { ...Object(this.#run.params), dueTime: undefined }
      : this.#run.params;
    const heads = await Promise.all(this.#sampled.map(headOf));
    return keyDigestOf({
      named: bitsOf([key, inputs, params]),
      content: heads.length > 0 ? bitsOf([key, heads, params]) : 0,
      isPeriod: this.#run.isScheduled === true,
    });
  }

  see(source: number, splits: readonly Split[]): void {
    for (const { ranges } of splits)
      for (const range of ranges) {
        const { path, start, fileBytes, modifiedMs } = range;
        if (start !== 0) continue;
        this.#files.update(`${source} ${fileBytes} ${modifiedMs} ${path}\0`);
        // A pipe has no size, and can be read only once.
        const mayMove = isAbsolute(path) && fileBytes > 0 && this.#paths[source]!.length > 0;
        if (mayMove && this.#sampled.length < sample.files) this.#sampled.push(range);
      }
  }

  /** Call it once, after `see` has had all splits. */
  origin(): Origin {
    const { name, params, words } = this.#run;
    const areFiles = this.#sources.every(
      ({ reader }, n) => reader.kind !== "source" && this.#paths[n]!.length > 0,
    );
    return {
      asked: shortHash(textOf([name, params, words])),
      names: this.#paths.map((paths) => paths.map(shortHash)),
      ...(areFiles && { found: this.#files.digest("base64url") }),
    };
  }
}

/** A file that cannot be read is left to its task, which reports or skips it. */
async function headOf({ path, fileBytes }: SampledFile): Promise<string> {
  const head = await buffer(createReadStream(path, { end: sample.bytes - 1 })).catch(() => path);
  return `${fileBytes} ${hash("sha256", head)}`;
}

function bitsOf(value: unknown): number {
  return hash("sha256", textOf(value), "buffer").readUInt32BE() >>> 7 || 1;
}

/** Outputs store the digests of this text, so it must not change. */
function textOf(value: unknown): string {
  return JSON.stringify(value, (_, part: unknown) => {
    if (typeof part === "bigint") return `${part}n`;
    if (typeof part !== "object" || part === null || Array.isArray(part)) return part;
    if (part instanceof Map || part instanceof Set || part instanceof Uint8Array) return [...part];
    // An object of another class, such as a client, may have cycles and a changing state.
    if (![Object.prototype, null].includes(Object.getPrototypeOf(part))) return null;
    return Object.fromEntries(Object.entries(part).sort(([one], [other]) => (one < other ? -1 : 1)));
  });
}

function shortHash(text: string): string {
  return hash("sha256", text, "base64url").slice(0, 11);
}
