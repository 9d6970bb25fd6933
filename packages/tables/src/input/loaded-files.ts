/**
 * The lists of the files that jobs with `newFiles()` have loaded, in `_loads` of the output folder. A list also has the
 * positions that the inputs of `newRows()` have reached.
 *
 * A list never changes, and is named by a hash of its content. It means nothing until an output commits its id as a mark, so
 * a run writes it before the first task. The list of load number n holds the files of the last k loads, where k is the lowest
 * set bit of n, and refers to the list before those. So all files are in at most log n lists, and each file is copied at most
 * log n times (Bentley and Saxe, "Decomposable searching problems I", 1980).
 *
 * Every sixteenth list also names the lists whose files it has copied, and these are then deleted. Nothing is lost by that: an
 * output that still has such a mark, as after a restore, finds its files in the list that covers it.
 *
 * A job with positions may load every second, and needs only the latest ones. So its lists hold at most `loadsMax` loads, and a run's
 * work does not grow with the age of the job.
 */
import { createHash } from "node:crypto";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { createGunzip, createGzip } from "node:zlib";
import { FanfoldError, withFlags } from "@fanfold/job";
import { type Files, filesAt, inParallel, isGone, listAll, requestsAtATime } from "@fanfold/stores";

export const loadsFolder = "_loads";

/**
 * On a disk, `identity` stays the same if the file is renamed or reached through a link, and `digest` is that of its content. With
 * `first`, the line only records a new path or time of a file whose rows are from that earlier load and path.
 */
export type LoadedFile = readonly [
  load: number,
  path: string,
  version: string,
  identity?: string,
  digest?: string,
  first?: readonly [load: number, path: string],
];

/** The position of each input of `newRows()` as text, by its key. */
export type Positions = Readonly<Record<string, string>>;

export interface LoadRecord {
  files(load: number): Iterable<LoadedFile>;
  /** Once a list has positions, all later ones must have them. */
  readonly positions?: Positions | undefined;
  readonly outputs?: ListHead["outputs"];
}

/**
 * The first line of a list. Each of the others is a `LoadedFile`. In format 2, the first line of each load has an empty path, and
 * the positions as JSON in place of a version.
 */
export interface ListHead {
  readonly format: 1 | 2;
  readonly job: string;
  /** The number of the load, from 1. */
  readonly load: number;
  /** The list of the previous load; 0 for none. */
  readonly parent: number;
  /** The list with the files of the loads that this one lacks; 0 for none. */
  readonly base: number;
  /** The lists between this one and `base`, newest first. */
  readonly covers?: readonly number[];
  /** The outputs of the run. For one that had rows and no mark, the value is its `unmarked`. */
  readonly outputs?: Readonly<Record<string, string | null>> | undefined;
  /** When the list was written. It is no part of the id. */
  readonly atMs?: number;
}

/** The facts about a list that runs have found without committing a later one. */
export interface ListNote {
  /** Loaded files that have got another path or time. */
  readonly seen?: readonly LoadedFile[];
  /** By output: the job that the user has named as the successor of the list's own. */
  readonly renamed?: Readonly<Record<string, string>>;
}

export interface StoredList extends ListHead {
  readonly id: number;
  readonly atMs: number;
}

type Head = Omit<ListHead, "format" | "job"> & Partial<Pick<ListHead, "format">>;

const linesAtATime = 2_000;
const loadsPerCover = 16;
const loadsMax = 1_024;

/** Returns the number of loads in a list. */
function spanOf({ load, format }: Pick<Head, "load" | "format">): number {
  return format === 2 ? Math.min(load & -load, loadsMax) : load & -load;
}

export class LoadedFiles {
  readonly #folder: string;
  readonly #files: Files;
  readonly #heads = new Map<number, Head>();
  /** For deleted lists: the list that covers each, and its position in `covers`. */
  readonly #covered = new Map<number, readonly [cover: number, at: number]>();

  private constructor(folder: string, files: Files) {
    this.#folder = folder;
    this.#files = files;
  }

  static async at(out: string): Promise<LoadedFiles> {
    const folder = `${out.replace(/\/$/, "")}/${loadsFolder}`;
    return new LoadedFiles(folder, await filesAt(folder));
  }

  /** Whether the storage can decide between two runs that commit at once. */
  hasConditionalWrites(): Promise<boolean> {
    return this.#files.canCreate();
  }

  async isEmpty(): Promise<boolean> {
    for await (const page of this.#files.list("")) if (page.length > 0) return false;
    return true;
  }

  /** @throws `OUTPUT_UNWRITABLE` if the list is missing or damaged, as all methods do that read one */
  async headOf(mark: number): Promise<Head> {
    if (mark === 0) return { load: 0, parent: 0, base: 0 };
    if (this.#heads.has(mark)) return this.#heads.get(mark)!;
    const covered = await this.#coverOf(mark);
    if (covered === undefined) return this.#readHead(mark);
    const [cover, at] = [await this.headOf(covered[0]), covered[1]];
    const load = cover.load - 1 - at;
    const earlier = (loads: number): number => cover.covers![at + loads] ?? cover.base;
    return { load, parent: earlier(1), base: earlier(load & -load) };
  }

  /** Returns the mark that an output with this mark had after an earlier load. */
  async markAt(mark: number, wanted: number): Promise<number> {
    const head = await this.headOf(mark);
    const { load, parent, base, covers } = head;
    if (load <= wanted) return mark;
    return covers?.[load - 1 - wanted] ?? this.markAt(load - spanOf(head) >= wanted ? base : parent, wanted);
  }

  /** Returns the positions that an output with this mark has reached; undefined if its job has never had any. */
  async positionsOf(mark: number): Promise<Positions | undefined> {
    if (mark === 0 || (await this.headOf(mark)).format === 1) return undefined;
    for await (const [line] of this.#entries(mark)) {
      const [, path, positions]: LoadedFile = JSON.parse(line!);
      return path === "" ? JSON.parse(positions) : undefined;
    }
    return undefined;
  }

  /** Records that the load which led to this mark has no rows of some of its files. */
  async addSkipped(mark: number, paths: readonly string[]): Promise<void> {
    const staged = await this.#files.stage(Buffer.from(JSON.stringify(paths)));
    await staged.create(`${mark}.skipped.json`).finally(staged.discard);
  }

  async noteOf(mark: number): Promise<ListNote> {
    return JSON.parse((mark !== 0 && (await this.#files.note(`${mark}.note.json`))?.text) || "{}");
  }

  async addToNote(mark: number, facts: ListNote): Promise<void> {
    const staged = await this.#files.stage(
      Buffer.from(JSON.stringify({ ...(await this.noteOf(mark)), ...facts })),
    );
    await staged.replace(`${mark}.note.json`).finally(staged.discard);
  }

  async skippedOf(mark: number): Promise<ReadonlySet<string>> {
    return new Set(JSON.parse((await this.#files.note(`${mark}.skipped.json`))?.text ?? "[]"));
  }

  /** Returns the lists that the runs of a job have written, also the failed ones. The latest comes first. */
  async listsOf(job: string): Promise<readonly StoredList[]> {
    const lists = await inParallel(await listAll(this.#files, ""), requestsAtATime, async (file) => {
      const id = idOf(file.name);
      // The list may be another job's, whose damage does not matter here.
      const head = id && ((await this.#readHead(id).catch(() => undefined)) as ListHead | undefined);
      return head && head.job === job
        ? [{ ...head, id, atMs: head.atMs ?? (await file.stat()).modifiedMs }]
        : [];
    });
    return lists.flat().sort((one, other) => other.atMs - one.atMs);
  }

  /** Returns undefined if the list exists, or if no other covers it. */
  async #coverOf(id: number): Promise<readonly [cover: number, at: number] | undefined> {
    if (await this.#files.stat(nameOf(id)).catch((error: unknown) => !isGone(error))) return undefined;
    for (const other of this.#covered.has(id) ? [] : await this.#ids()) {
      // The list may be another job's, whose damage does not matter here.
      const head = await this.#readHead(other).catch(() => undefined);
      for (const [at, each] of head?.covers?.entries() ?? []) this.#covered.set(each, [other, at]);
    }
    return this.#covered.get(id);
  }

  async #ids(): Promise<readonly number[]> {
    return (await listAll(this.#files, "")).flatMap(({ name }) => idOf(name) || []);
  }

  /** Returns the lists from `newest` down to `base`, without that. */
  async #between(newest: number, base: number): Promise<readonly number[]> {
    const ids: (number | readonly number[])[] = [];
    for (let id = newest; id !== base;) {
      const head = await this.headOf(id);
      ids.push(id, head.covers ?? []);
      id = head.covers ? head.base : head.parent;
    }
    return ids.flat();
  }

  async #removeCovered(cover: number): Promise<void> {
    const covered = new Set((await this.headOf(cover)).covers);
    await this.#files.remove((await this.#ids()).filter((id) => covered.has(id)).map(nameOf));
  }

  async #readHead(mark: number): Promise<Head> {
    for await (const [line] of this.#lines(mark)) {
      const head: ListHead = JSON.parse(line!);
      if (head.format === 1 || head.format === 2) return this.#heads.set(mark, head).get(mark)!;
      throw new FanfoldError(
        "FORMAT_UNSUPPORTED",
        `${this.#pathOf(mark)} is from a later version of Fanfold.`,
      );
    }
    throw this.#unreadable(mark, "is empty");
  }

  /** Yields all files that an output with this mark has loaded, in batches. A file that was loaded again occurs again. */
  async *filesOf(mark: number): AsyncGenerator<readonly LoadedFile[]> {
    for (let id = mark; id !== 0; id = (await this.headOf(id)).base)
      for await (const lines of this.#entries(id))
        yield JSON.parse(`[${lines.join()}]`).filter(([, path]: LoadedFile) => path !== "");
  }

  /** Writes the list of the load after `parent`, and returns its id. Runs that load the same files get the same id. */
  async add(job: string, parent: number, { files, positions, outputs }: LoadRecord): Promise<number> {
    const load = (await this.headOf(parent)).load + 1;
    const format = positions === undefined ? 1 : 2;
    const copied: number[] = [];
    let base = parent;
    for (let covered = 1; covered < spanOf({ load, format }); covered *= 2) {
      copied.push(base);
      base = (await this.headOf(base)).base;
    }
    const cover = load % loadsPerCover === 0 && { covers: await this.#between(parent, base) };
    // Lists are deleted some loads after they were covered, when no run is reading them. One that stays does no harm.
    if (load % loadsPerCover === loadsPerCover / 2) await this.#removeCovered(base).catch(() => undefined);
    const hash = createHash("sha256");
    const entriesOf = (id: number): AsyncIterable<readonly string[]> => this.#entries(id);
    async function* text(): AsyncGenerator<string> {
      const head: ListHead = { format, job, load, parent, base, ...cover, outputs };
      hashed([JSON.stringify(head)]);
      yield `${JSON.stringify({ ...head, atMs: Date.now() })}\n`;
      let lines: string[] = [];
      if (positions !== undefined) lines.push(JSON.stringify([load, "", JSON.stringify(positions)]));
      for (const file of files(load)) {
        if (lines.length === linesAtATime) {
          yield hashed(lines);
          lines = [];
        }
        lines.push(JSON.stringify(file));
      }
      if (lines.length > 0) yield hashed(lines);
      for (const id of copied) for await (const each of entriesOf(id)) yield hashed(each);
    }
    const hashed = (lines: readonly string[]): string => {
      const joined = `${lines.join("\n")}\n`;
      hash.update(joined);
      return joined;
    };
    const staged = await this.#files.stage(
      await pipeline(Readable.from(text()), createGzip({ level: 1 }), buffer),
    );
    // 52 bits fit a transaction version of Delta Lake, and a number.
    const id = Number.parseInt(hash.digest("hex").slice(0, 13), 16) || 1;
    await staged.create(nameOf(id)).finally(staged.discard);
    await this.headOf(id);
    return id;
  }

  async *#entries(id: number): AsyncGenerator<readonly string[]> {
    const [cover] = (await this.#coverOf(id)) ?? [];
    if (cover !== undefined) {
      const { load } = await this.headOf(id);
      const isOwn = ([each]: LoadedFile): boolean => each <= load && each > load - (load & -load);
      for await (const lines of this.#entries(cover)) {
        const own = lines.filter((line) => isOwn(JSON.parse(line)));
        if (own.length > 0) yield own;
      }
      return;
    }
    let first = 1;
    for await (const lines of this.#lines(id)) {
      if (lines.length > first) yield lines.slice(first);
      first = 0;
    }
  }

  async *#lines(id: number): AsyncGenerator<readonly string[]> {
    const files = this.#files;
    async function* copies(): AsyncGenerator<Buffer> {
      for await (const chunk of files.read(await files.stat(nameOf(id)))) yield Buffer.from(chunk);
    }
    const text = createGunzip({ chunkSize: 256 * 1024 }).setEncoding("utf8");
    // An error also ends the loop below, which reports it.
    pipeline(copies(), text).catch(() => undefined);
    let rest = "";
    try {
      for await (const chunk of text) {
        const lines = (rest + chunk).split("\n");
        rest = lines.pop()!;
        if (lines.length > 0) yield lines;
      }
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      if (!isGone(error) && !code?.startsWith("Z_")) throw error;
      throw this.#unreadable(id, isGone(error) ? "is missing" : `is damaged (${message})`);
    }
  }

  #unreadable(id: number, problem: string): FanfoldError {
    const path = this.#pathOf(id);
    const message = withFlags`${path} ${problem}, so it is unknown what the job has loaded. Use the --out folder of its earlier runs, or restore ${loadsFolder} there. To start again, empty the outputs, and give the job another name.`;
    return new FanfoldError("OUTPUT_UNWRITABLE", message, { details: { path } });
  }

  #pathOf(id: number): string {
    return `${this.#folder}/${nameOf(id)}`;
  }
}

/** Returns 0 for a file that is no list. */
function idOf(name: string): number {
  return Number(/^\d+(?=\.jsonl\.gz$)/.exec(name)?.[0] ?? 0);
}

function nameOf(id: number): string {
  return `${id}.jsonl.gz`;
}
