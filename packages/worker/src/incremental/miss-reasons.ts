/** Explains why a task is not in the cache, by comparing the parts of its key with those of earlier runs. It never decides a hit. */
import type { RunRecord } from "@fanfold/storage";

/** The parts of a key, each with the reason that a change of it gives. The first that differs is named. */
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
  /** Hashes in hex. */
  readonly parts: KeyParts;
  /** The hash of the split's state, which must be the same after the task. */
  readonly split: string;
  /** Hashes that recognize the stage, and the task within it, in another run. */
  readonly stage: string;
  readonly slot: string;
  /** The number of tasks that read its partition. */
  readonly pieces: number;
  readonly reads: "file" | "files" | "source" | "other";
  readonly isNarrow: boolean;
  /** Why it cannot be cached. */
  readonly doubt: string | undefined;
}

interface EarlierTask {
  readonly run: RunRecord;
  readonly key: string;
  readonly pieces: number;
  readonly parts: readonly string[];
  readonly doubt: string;
}

/** A note is part of a file name. A collision would only give a wrong reason. */
function short(hash: string): string {
  return hash.slice(0, 8);
}

export function noteOf({ stage, slot, pieces, parts }: TaskKey, doubt = ""): string {
  const hashes = partNames.map((name) => short(parts[name]));
  return [short(stage), short(slot), pieces, hashes.join("-"), doubt.replaceAll(" ", "-") || "cached"].join(
    ".",
  );
}

export class EarlierRuns {
  readonly #runs: readonly RunRecord[];
  readonly #stages = new Set<string>();
  /** By stage and slot, from the latest run that had it. */
  readonly #tasks = new Map<string, EarlierTask[]>();

  /** @param runs the latest first */
  constructor(runs: readonly RunRecord[]) {
    this.#runs = runs;
    for (const run of runs) {
      for (const { key, note } of run.tasks) {
        const [stage = "", slot, pieces, parts = "", doubt = ""] = note.split(".");
        const known = this.#tasks.get(`${stage}.${slot}`) ?? [];
        this.#stages.add(stage);
        this.#tasks.set(`${stage}.${slot}`, known);
        if ((known[0]?.run ?? run) === run)
          known.push({ run, key, pieces: Number(pieces), parts: parts.split("-"), doubt });
      }
    }
  }

  /** Returns how many tasks have read a partition. */
  piecesOf(stage: string, slot: string): number {
    return this.#like({ stage, slot })[0]?.pieces ?? 1;
  }

  /** @param found what the lookup has found wrong with an entry that is there */
  reasonFor(task: TaskKey, found: string | undefined): string {
    if (found !== undefined) return found;
    const earlier = this.#like(task);
    const same = earlier.find(({ key }) => key === task.key);
    if (same !== undefined)
      return same.doubt === "cached" ? "not in the cache" : same.doubt.replaceAll("-", " ");
    if (earlier.length === 0) return this.#reasonForNew(task);
    const changes = earlier.map(({ parts }) =>
      partNames.filter((name, index) => parts[index] !== short(task.parts[name])),
    );
    const [changed = "input"] = changes.reduce((fewest, each) =>
      each.length < fewest.length ? each : fewest,
    );
    if (changed === "code" && !task.isNarrow) return "bundle changed";
    return changed === "input" && task.reads.startsWith("file") ? "file changed" : reasons[changed];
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
