/**
 * Tracks the known locations of the segments that an attempt reads from one stage. More become known while
 * that stage runs.
 */
import type { SegmentHolder, SegmentSources } from "@fanfold/protocol";
import type { MapOutputEntry } from "@fanfold/scheduler";

interface Place {
  readonly entry: MapOutputEntry;
  readonly holder: SegmentHolder | undefined;
  readonly replicaHolder: SegmentHolder | undefined;
}

const away: SegmentHolder = { shuffleUrl: undefined, isLocal: false, token: "" };

export class KnownSegments {
  /** The total number of segments: one per task. */
  readonly tasks: number;
  /** Whether the attempt had to wait for any location. */
  hasWaited = false;
  /** The known location of each output, indexed by task. */
  readonly #places: (Place | undefined)[];
  /** The location of each task's output when `take` last returned it. */
  readonly #taken: (MapOutputEntry | undefined)[];
  /** The tasks whose current location `take` has not returned yet. */
  readonly #fresh = new Set<number>();
  #wake: (() => void) | undefined;

  constructor(tasks: number, sources?: SegmentSources) {
    this.tasks = tasks;
    this.#places = new Array(tasks);
    this.#taken = new Array(tasks);
    if (sources !== undefined) this.add(sources);
  }

  /** Adds locations. A new location replaces the old one, because the output was recomputed or has moved. */
  add({ holders, entries }: SegmentSources): void {
    for (const entry of entries) {
      const { replica } = entry;
      const replicaHolder = replica === undefined ? undefined : holders[replica.holder];
      const place = { entry, holder: holders[entry.holder], replicaHolder };
      if (isSamePlace(this.#places[entry.task], place)) continue;
      this.#places[entry.task] = place;
      this.#fresh.add(entry.task);
    }
    if (this.#fresh.size > 0) this.#wake?.();
  }

  /** Lets `take` return all known locations once more. */
  rewind(): void {
    for (const [task, place] of this.#places.entries()) if (place !== undefined) this.#fresh.add(task);
  }

  /** Returns whether a task's output has a new location since `take` returned it. */
  isFresh(task: number): boolean {
    return this.#fresh.has(task);
  }

  /** Returns the location from which a task's output was fetched. */
  takenOf(task: number): MapOutputEntry | undefined {
    return this.#taken[task];
  }

  /** Returns the locations that are new since the last call, except for the tasks in `had`. */
  take(had: ReadonlyMap<number, unknown>): SegmentSources {
    const holders: SegmentHolder[] = [];
    const byName = new Map<string, number>();
    const byHolder = new Map<SegmentHolder, number>();
    const add = (holder: SegmentHolder): number => {
      const name = `${holder.shuffleUrl} ${holder.isLocal} ${holder.token}`;
      const index = byName.getOrInsertComputed(name, () => holders.push(holder) - 1);
      byHolder.set(holder, index);
      return index;
    };
    const indexOf = (holder: SegmentHolder): number => byHolder.get(holder) ?? add(holder);
    const entries: MapOutputEntry[] = [];
    for (const task of this.#fresh) {
      if (had.has(task)) continue;
      const { entry, holder = away, replicaHolder } = this.#places[task]!;
      this.#taken[task] = entry;
      const index = indexOf(holder);
      const placed = index === entry.holder ? entry : { ...entry, holder: index };
      if (entry.replica === undefined || replicaHolder === undefined) entries.push(placed);
      else entries.push({ ...placed, replica: { ...entry.replica, holder: indexOf(replicaHolder) } });
    }
    this.#fresh.clear();
    return { holders, entries };
  }

  /** Resolves when `take` has new locations to return. @throws the signal's reason. */
  async more(signal: AbortSignal): Promise<void> {
    signal.throwIfAborted();
    if (this.#fresh.size > 0) return;
    this.hasWaited = true;
    await new Promise<void>((resolve, reject) => {
      const abort = (): void => reject(signal.reason as Error);
      signal.addEventListener("abort", abort, { once: true });
      this.#wake = () => {
        signal.removeEventListener("abort", abort);
        this.#wake = undefined;
        resolve();
      };
    });
  }
}

/**
 * Returns whether two locations of an output are the same. It compares addresses as well as paths, because
 * workers in containers use the same paths.
 */
function isSamePlace(known: Place | undefined, place: Place): boolean {
  const textOf = ({ entry, holder, replicaHolder }: Place): string =>
    [
      entry.attempt,
      entry.epoch,
      entry.path,
      entry.replica?.path,
      holder?.shuffleUrl,
      replicaHolder?.shuffleUrl,
    ].join("\n");
  return known !== undefined && textOf(known) === textOf(place);
}
