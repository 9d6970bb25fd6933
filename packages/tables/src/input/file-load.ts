/** Chooses the files of one run of a job with `newFiles()`: those that the list of its outputs lacks. */
import {
  FanfoldError,
  type InputRange,
  type Load,
  type ReaderSpec,
  readerFacts,
  recoverWith,
  type Split,
  type Warn,
  withFlags,
} from "@fanfold/job";
import { paced } from "@fanfold/stores";
import picomatch from "picomatch";
import type { FileSelection, FoundFile } from "./file-finder.js";
import { digestOf, type FileRecord, firstOf, recordsOf, renameKey, versionOf } from "./file-records.js";
import type { LoadStep } from "./load-step.js";
import type { LoadedFile } from "./loaded-files.js";

interface LoadOptions {
  readonly out: string;
  readonly recover: readonly string[];
  /** Absolute globs of the files to read even if they are loaded. */
  readonly reload: readonly string[];
  readonly warn: Warn;
}

interface Input {
  readonly inputs: readonly string[];
  readonly reader: ReaderSpec;
}

/** The files of one input, by what a run does with them. */
interface Sorted extends Record<"fresh" | "again" | "lacking", FoundFile[]> {
  /** The loaded files that have another path or time. They are recorded again, so that later runs need not read them to know them. */
  readonly restated: (readonly [FoundFile, FileRecord])[];
  /** The files that may or may not have new rows. */
  readonly unclear: (readonly [FoundFile, FileRecord])[];
  /** While outputs catch up: the recorded paths that have been found, each with its latest line. */
  readonly recovered: Map<string, LoadedFile>;
}

const namedMax = 5;

export class FileLoad {
  readonly #options: LoadOptions;
  readonly #step: LoadStep;
  readonly #chosen = new Map<string, FoundFile>();
  /** The chosen files as they were when they were opened, which is what the tasks read. */
  readonly #read = new Map<string, InputRange>();
  readonly #sorted = new Map<Input, Sorted>();
  readonly #unmatched: Set<string>;
  readonly #globs: readonly (readonly [glob: string, matches: (path: string) => boolean])[];
  #waiting = 0;
  /** Whether the job has an input of `newFiles()`. */
  hasInputs = false;

  constructor(step: LoadStep, options: LoadOptions) {
    this.#options = options;
    this.#step = step;
    this.#unmatched = new Set(options.reload);
    this.#globs = options.reload.map((glob) => {
      const matches = picomatch([glob, `${glob}/**`], { dot: true });
      return [glob, (path) => path === glob || path.startsWith(`${glob}/`) || matches(path)];
    });
  }

  /** Returns the function that chooses among the files of one input. */
  selection(input: Input): FileSelection {
    const { reader } = input;
    const { minAgeMs, maxFiles = Number.POSITIVE_INFINITY } = reader.newFiles!;
    this.hasInputs = true;
    let undo: (() => void) | undefined;
    return {
      mayBeEmpty: this.#step.from !== 0,
      choose: async (found) => {
        undo?.();
        // An empty file is not recorded, because its writer may have only just created it.
        const files = found.filter(({ bytes }) => bytes > 0 || readerFacts[reader.kind].unit === "file");
        const sorted = await this.#sort(files, input);
        this.#sorted.set(input, sorted);
        const { fresh, again, lacking } = sorted;
        const latestMs = minAgeMs === 0 ? Number.POSITIVE_INFINITY : Date.now() - minAgeMs;
        const ready = fresh.filter(({ modifiedMs }) => modifiedMs <= latestMs).slice(0, maxFiles);
        const chosen = this.#step.isCatchingUp ? lacking : [...again, ...ready];
        const waiting = fresh.length - (this.#step.isCatchingUp ? 0 : ready.length);
        this.#waiting += waiting;
        undo = () => {
          this.#waiting -= waiting;
          for (const { path } of chosen) this.#chosen.delete(path);
        };
        for (const file of chosen) {
          const { path } = file;
          if (this.#chosen.has(path))
            throw new FanfoldError(
              "USAGE",
              `${path} is in two inputs of newFiles(), but a file is loaded only once. Read it with one input, and use that twice in the plan.`,
            );
          this.#chosen.set(path, file);
        }
        return new Set(chosen.map(({ path }) => path));
      },
    };
  }

  /** Takes the splits of an input that had a `selection`. */
  see(splits: readonly Split[]): void {
    for (const { ranges } of splits) for (const range of ranges) this.#read.set(range.path, range);
  }

  /** The files of the run, once all inputs are listed. */
  get paths(): readonly string[] {
    return [...this.#read.keys()];
  }

  /** @throws `INPUT_NOT_FOUND` if a file is gone that some outputs lack, `USAGE` for a glob of `reload` without a match */
  async end(): Promise<Pick<Load, "files" | "waiting">> {
    if (this.#step.isCatchingUp) await this.#checkRecovered();
    else
      for (const glob of this.#unmatched)
        throw new FanfoldError("USAGE", withFlags`--reload ${glob} matches no file of the input.`);
    return { files: this.#read.size, waiting: this.#waiting };
  }

  /** The message with which the run fails, if it cannot tell whether some files are new. */
  get changed(): string | undefined {
    const pathsOf = (wanted: FileRecord["state"]): string[] =>
      this.#all("unclear").flatMap(([{ path }, { state, line }]) =>
        state !== wanted ? [] : state === "copy" ? `${path} (${line[1]})` : path,
      );
    const [changed, copies] = [pathsOf("changed"), pathsOf("copy")];
    if (changed.length + copies.length === 0) return undefined;
    return [
      changed.length > 0 && `These files have changed since they were loaded: ${listOf(changed)}.`,
      copies.length > 0 &&
        `These files resemble those that were loaded from another folder: ${listOf(copies)}.`,
      withFlags`To load one as a whole, name it with --reload; its earlier rows stay. To leave them out, run once with ${recoverWith("ignore")}.`,
      changed.length > 0 &&
        'If each version of a file has only new rows, give newFiles() the option ifChanged: "load".',
    ]
      .filter(Boolean)
      .join(" ");
  }

  /** Returns a file of this run that the list with this id has too. */
  async sharedWith(mark: number): Promise<string | undefined> {
    for (const [{ inputs }, { fresh }] of this.#sorted) {
      const records = await recordsOf(fresh, () => this.#step.lists.filesOf(mark), {
        out: this.#options.out,
        inputs,
      });
      for (const [{ path }, { state }] of records) if (state !== "changed") return path;
    }
    return undefined;
  }

  /** Returns the function that gives the lines of this run's list. */
  async entries(): Promise<(load: number) => Iterable<LoadedFile>> {
    const lines: (readonly unknown[])[] = [];
    for await (const { path, fileBytes: bytes, ...state } of paced(this.#read.values())) {
      const identity = this.#chosen.get(path)?.identity;
      lines.push([
        path,
        versionOf({ bytes, ...state }),
        ...(identity ? [identity, await digestOf(path)] : []),
      ]);
    }
    const all = [...lines, ...(await this.#restated()).map((line) => line.slice(1))];
    return (load) => all.map((line) => [load, ...line] as unknown as LoadedFile);
  }

  /** Call it for a run that commits nothing, so that later runs still know these files after a further move. */
  async noteRestated(): Promise<void> {
    const { lists, from } = this.#step;
    if (this.#all("restated").length > 0) await lists.addToNote(from, { seen: await this.#restated() });
  }

  /** The lines count as later than those of the last load. */
  async #restated(): Promise<readonly LoadedFile[]> {
    const { load, note } = this.#step;
    const lines = new Map(note.seen?.map((line) => [line[1], line]));
    for (const [file, { line, state }] of this.#all("restated")) {
      const { path, identity = "" } = file;
      const digest = identity && ((state === "same" && line[4]) || (await digestOf(path)));
      lines.set(path, [load + 0.5, path, versionOf(file), identity, digest, firstOf(line)]);
    }
    return [...lines.values()].filter(([, path]) => !this.#read.has(path));
  }

  #all(kind: "restated" | "unclear"): readonly (readonly [FoundFile, FileRecord])[] {
    return [...this.#sorted.values()].flatMap((sorted) => sorted[kind]);
  }

  #isReloaded(path: string): boolean {
    const matching = this.#globs.filter(([, matches]) => matches(path));
    for (const [glob] of matching) this.#unmatched.delete(glob);
    return matching.length > 0;
  }

  async #sort(files: readonly FoundFile[], { inputs, reader }: Input): Promise<Sorted> {
    const [step, { out, recover, warn }, { ifChanged }] = [this.#step, this.#options, reader.newFiles!];
    async function* lines(): AsyncGenerator<readonly LoadedFile[]> {
      yield step.note.seen ?? [];
      yield* step.lists.filesOf(step.ahead[0] ?? step.from);
    }
    const records = await recordsOf(files, lines, { out, inputs });
    const repaired = await this.#repaired(records);
    const result: Sorted = {
      fresh: [],
      again: [],
      lacking: [],
      restated: [],
      unclear: [],
      recovered: new Map(),
    };
    const ownPaths = [...records].filter(([file, { line }]) => file.linkKey && line[1] === file.path);
    const knownLinks = new Set(ownPaths.map(([{ linkKey }]) => linkKey));
    const [ignored, moved]: [string[], string[]] = [[], []];
    for await (const file of paced(files)) {
      const [record, isReloaded] = [records.get(file), this.#isReloaded(file.path)];
      if (record === undefined || repaired.has(file)) {
        result[isReloaded && !step.isCatchingUp ? "again" : "fresh"].push(file);
        continue;
      }
      const [{ line, state }, [load, path]] = [record, firstOf(record.line)];
      const isSecondLink = line[1] !== file.path && knownLinks.has(file.linkKey);
      if (load > step.load) {
        if (state === "changed" && !isReloaded) {
          if (recover.includes("missing")) continue;
          throw this.#lost("INPUT_CHANGED", path, "has changed since");
        }
        if (isSecondLink || result.recovered.has(path)) continue;
        result.recovered.set(path, line);
        result.lacking.push(file);
      } else if (isReloaded) result.again.push(file);
      else if (state === "changed" && ifChanged === "load") result.fresh.push(file);
      else if (state === "changed" && ifChanged === "ignore") ignored.push(file.path);
      else if (state !== "same")
        result[recover.includes("ignore") ? "restated" : "unclear"].push([file, record]);
      else if (!isSecondLink && (line[1] !== file.path || line[2] !== versionOf(file))) {
        result.restated.push([file, record]);
        if (line[1] !== file.path) moved.push(file.path);
      }
    }
    if (ignored.length > 0)
      warn({
        code: "EXTRAS_LEFT_OUT",
        text: withFlags`These files have changed since they were loaded, and are not read again: ${listOf(ignored)}. To read one again, use --reload.`,
      });
    if (moved.length > 0)
      warn({
        code: "EXTRAS_LEFT_OUT",
        text: withFlags`These files were loaded under other paths, and are not read again: ${listOf(moved)}. To read one again, use --reload.`,
      });
    return {
      ...result,
      fresh: this.#oneLinkEach(result.fresh, result.again),
      again: this.#oneLinkEach(result.again, []),
    };
  }

  /** Returns the changed files of which every recorded version was skipped, so that no output has any of their rows. */
  async #repaired(records: ReadonlyMap<FoundFile, FileRecord>): Promise<ReadonlySet<FoundFile>> {
    const { lists, from } = this.#step;
    const skipped = new Map<number, ReadonlySet<string>>();
    const wasSkipped = async (line: LoadedFile): Promise<boolean> => {
      const [load, path] = firstOf(line);
      if (!skipped.has(load)) skipped.set(load, await lists.skippedOf(await lists.markAt(from, load)));
      return skipped.get(load)!.has(path);
    };
    const namesOf = ([, path, version, identity]: LoadedFile): string[] =>
      identity ? [path, renameKey(identity, version)] : [path];
    const changed: FoundFile[] = [];
    for (const [file, { line }] of records)
      if (line[2] !== versionOf(file) && firstOf(line)[0] <= this.#step.load && (await wasSkipped(line)))
        changed.push(file);
    // A file that was skipped under `--reload` has rows from an earlier load.
    const unused = new Set(changed.flatMap((file) => namesOf(records.get(file)!.line)));
    for await (const batch of changed.length === 0 ? [] : lists.filesOf(from))
      for (const line of batch)
        for (const name of namesOf(line))
          if (unused.has(name) && !(await wasSkipped(line))) unused.delete(name);
    return new Set(
      changed.filter((file) => namesOf(records.get(file)!.line).every((name) => unused.has(name))),
    );
  }

  /** Keeps the first path of each file. Later runs recognize its other links by their identity. */
  #oneLinkEach(files: readonly FoundFile[], taken: readonly FoundFile[]): FoundFile[] {
    const seen = new Set(taken.map(({ linkKey }) => linkKey));
    const [kept, links]: [FoundFile[], string[]] = [[], []];
    for (const file of files) {
      if (file.linkKey !== undefined && seen.has(file.linkKey)) links.push(file.path);
      else kept.push(file);
      seen.add(file.linkKey);
    }
    if (links.length > 0)
      this.#options.warn({
        code: "EXTRAS_LEFT_OUT",
        text: `These paths are hard links to other files of the input, and a file is loaded only once: ${listOf(links)}.`,
      });
    return kept;
  }

  async #checkRecovered(): Promise<void> {
    for (const [path, listed] of this.#chosen) {
      const read = this.#read.get(path);
      if (read === undefined || versionOf({ ...read, bytes: read.fileBytes }) !== versionOf(listed))
        throw this.#lost("INPUT_CHANGED", path, "has changed since");
    }
    if (this.#options.recover.includes("missing")) return;
    const recovered = new Map([...this.#sorted.values()].flatMap((sorted) => [...sorted.recovered]));
    const [{ lists, load: reached }, wanted] = [this.#step, this.#step.ahead[0]!];
    for await (const batch of lists.filesOf(wanted))
      for (const [load, path, version, , digest, first] of batch) {
        if (load <= reached || first !== undefined || this.#isReloaded(path)) continue;
        const latest = recovered.get(path);
        if (latest === undefined) throw this.#lost("INPUT_NOT_FOUND", path, "is no longer in the input");
        const isSame =
          firstOf(latest)[0] === load || latest[2] === version || (digest && latest[4] === digest);
        if (!isSame && !(await lists.skippedOf(await lists.markAt(wanted, load))).has(path))
          throw this.#lost("INPUT_CHANGED", path, "has changed since");
      }
  }

  #lost(code: "INPUT_CHANGED" | "INPUT_NOT_FOUND", path: string, problem: string): FanfoldError {
    const message = withFlags`${path} is loaded into some outputs, but not yet into ${this.#step.behind}, and it ${problem}. Restore it, or name it with --reload to go on with it as it is now. To go on without all such files, run once with ${recoverWith("missing")}.`;
    return new FanfoldError(code, message, { details: { path } });
  }
}

function listOf(paths: readonly string[]): string {
  const more = paths.length > namedMax ? ` and ${paths.length - namedMax} more` : "";
  return paths.slice(0, namedMax).join(", ") + more;
}
