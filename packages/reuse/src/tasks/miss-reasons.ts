/**
 * Explains why a task is not in the cache, by comparing the parts of its cache key with those of earlier
 * runs. It never decides whether a task is reused.
 */
import type { RunRecord } from "../cache/task-cache.js";

/**
 * The parts of a cache key, each with the reason that users see if it has changed. The first part that
 * differs is reported.
 */
const reasons = {
  runtime: "runtime changed",
  params: "parameters changed",
  versions: "version changed",
  code: "code changed",
  plan: "plan changed",
  options: "options changed",
  paths: "files added or removed",
  input: "input changed",
  boundaries: "key ranges changed",
  position: "position changed",
} as const;

export type KeyParts = Readonly<Record<keyof typeof reasons, string>>;
const partNames = Object.keys(reasons) as (keyof KeyParts)[];

export interface TaskKey {
  readonly key: string;
  /** The hash of each part of the cache key, in hex. */
  readonly parts: KeyParts;
  /**
   * The hash of the state of the task's input split. The result is cached only if this is still the same
   * after the task has run.
   */
  readonly split: string;
  /** Hashes that identify the same stage (`stage`), and the same task within it (`slot`), across runs. */
  readonly stage: string;
  readonly slot: string;
  /** The number of tasks among which the task's partition is split; 1 if it is not split. */
  readonly pieces: number;
  readonly reads: "file" | "files" | "source" | "other";
  /** Whether it also reads results of other tasks, so that a changed input need not be its file. */
  readonly hasSideInput: boolean;
  readonly isNarrow: boolean;
  /**
   * Set if loading the job is not repeatable, as with a read of the clock. That is then the reason for another hash of
   * the code, unless the hash of the bundle and its files (`origin`) has changed too.
   */
  readonly unsteady?: { readonly origin: string; reason(): string } | undefined;
  /** Why the task cannot be cached; `undefined` if it can. */
  readonly whyUncached: string | undefined;
}

interface EarlierTask {
  readonly run: RunRecord;
  readonly key: string;
  readonly pieces: number;
  readonly parts: readonly string[];
  readonly whyUncached: string;
  readonly origin: string;
}

/**
 * Shortens a hash so that it fits into a file name. A collision would only show a wrong reason for a cache
 * miss.
 */
function short(hash: string): string {
  return hash.slice(0, 8);
}

export function noteOf({ stage, slot, pieces, parts, unsteady }: TaskKey, whyUncached = ""): string {
  const hashes = partNames.map((name) => short(parts[name]));
  return [
    short(stage),
    short(slot),
    pieces,
    hashes.join("-"),
    // The place after the comma would not fit into a file name.
    whyUncached.replace(/,.*/s, "").replaceAll(" ", "-") || "cached",
    ...(unsteady === undefined ? [] : [short(unsteady.origin)]),
  ].join(".");
}

/** The note for the entry of a combined split. It needs no reasons, because its parts have their own. */
export const combinedNote = "combined";

export class EarlierRuns {
  readonly #runs: readonly RunRecord[];
  readonly #stages = new Set<string>();
  /**
   * The tasks of earlier runs, keyed by the hashes of their stage and of their file or partition. Each key
   * has the tasks of the latest successful run in which it occurred, and of the runs since. Those alone are not
   * enough: several stages can have one name, and an unfinished run may have reached only the first.
   */
  readonly #tasks = new Map<string, EarlierTask[]>();

  /** @param runs the records of the earlier runs, the latest first */
  constructor(runs: readonly RunRecord[]) {
    this.#runs = runs;
    for (const run of runs) {
      for (const { key, note } of run.tasks) {
        const [stage = "", slot, pieces, parts = "", whyUncached = "", origin = ""] = note.split(".");
        const known = this.#tasks.getOrInsert(`${stage}.${slot}`, []);
        this.#stages.add(stage);
        const oldest = known.at(-1)?.run ?? run;
        if (oldest === run || !oldest.hasSucceeded)
          known.push({ run, key, pieces: Number(pieces), parts: parts.split("-"), whyUncached, origin });
      }
    }
  }

  /** Returns among how many tasks a partition was split in the latest run that read it; 1 if none did. */
  piecesOf(stage: string, slot: string): number {
    return this.#like({ stage, slot })[0]?.pieces ?? 1;
  }

  /**
   * Returns the reason why a task cannot be reused from the cache.
   *
   * @param found why the lookup rejected the task's cache entry, if there was one
   */
  reasonFor(task: TaskKey, found: string | undefined): string {
    if (found !== undefined) return found;
    const earlier = this.#like(task);
    const same = earlier.find(({ key }) => key === task.key);
    if (same !== undefined)
      return same.whyUncached === "cached" ? "not in the cache" : same.whyUncached.replaceAll("-", " ");
    if (earlier.length === 0) return this.#reasonForNew(task);
    const changes = earlier.map(({ parts }) =>
      partNames.filter((name, index) => parts[index] !== short(task.parts[name])),
    );
    const [changed = "input"] = changes.reduce((fewest, each) =>
      each.length < fewest.length ? each : fewest,
    );
    if (changed === "code" && !task.isNarrow) return "bundle changed";
    const { unsteady } = task;
    if (changed === "code" && unsteady !== undefined && earlier[0]!.origin === short(unsteady.origin))
      return unsteady.reason();
    return changed === "input" && task.reads.startsWith("file") && !task.hasSideInput
      ? "file changed"
      : reasons[changed];
  }

  #reasonForNew({ stage, reads }: TaskKey): string {
    if (this.#runs.length === 0) return "first run";
    if (!this.#runs[0]!.hasSucceeded) return "not finished before";
    if (!this.#stages.has(short(stage))) return "new step";
    return { file: "new file", files: reasons.paths, source: "new split", other: reasons.input }[reads];
  }

  #like({ stage, slot }: Pick<TaskKey, "stage" | "slot">): readonly EarlierTask[] {
    return this.#tasks.get(`${short(stage)}.${short(slot)}`) ?? [];
  }
}
