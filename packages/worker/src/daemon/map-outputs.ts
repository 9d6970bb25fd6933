/**
 * Tracks the locations of map outputs that the coordinator has sent. It sends each stage's list once and then
 * only changes, so the cost of assigning a reduce task does not grow with the number of maps.
 */
import type { SegmentSources } from "@fanfold/protocol";
import type { MapOutputEntry, MapOutputHolder, SendMapOutputs } from "@fanfold/scheduler";

type Update = Omit<SendMapOutputs, "workerId" | "type">;

interface KnownEntry {
  readonly entry: MapOutputEntry;
  readonly holder: MapOutputHolder;
  readonly replica: MapOutputHolder | undefined;
}

/**
 * The locations of a stage's map outputs. The `holder` of each entry is an index in `holders`, the workers
 * that store them.
 */
interface Listing {
  readonly holders: readonly MapOutputHolder[];
  readonly entries: readonly MapOutputEntry[];
}

interface StageOutputs {
  /** Indexed by task. Tasks whose output is not known yet have no entry. */
  readonly known: KnownEntry[];
  count: number;
  /** A cached list of all known output locations. Attempts share it until a location changes. */
  listing: Listing | undefined;
}

export class MapOutputs {
  readonly #stages = new Map<string, StageOutputs>();

  apply(update: Update): void {
    const key = `${update.jobId}/${update.stage}`;
    const outputs = (update.isComplete ? undefined : this.#stages.get(key)) ?? noOutputs();
    for (const entry of update.entries) {
      const holder = update.holders[entry.holder];
      const replica = entry.replica === undefined ? undefined : update.holders[entry.replica.holder];
      if (holder === undefined) continue;
      if (outputs.known[entry.task] === undefined) outputs.count += 1;
      outputs.known[entry.task] = { entry, holder, replica };
    }
    outputs.listing = undefined;
    this.#stages.set(key, outputs);
  }

  /** How many of a stage's outputs are known. */
  countOf(jobId: string, stage: number): number {
    return this.#stages.get(`${jobId}/${stage}`)?.count ?? 0;
  }

  /**
   * Returns the locations of a stage's outputs for one reduce attempt: all known ones, or those of `tasks`.
   * `isLocal` says whether a holder's files can be read here. The full list is the same object until an entry
   * changes.
   */
  sourcesOf(
    {
      jobId,
      stage,
      tasks,
    }: { readonly jobId: string; readonly stage: number; readonly tasks?: readonly number[] },
    token: string,
    isLocal: (holder: MapOutputHolder) => boolean,
  ): SegmentSources {
    const outputs = this.#stages.get(`${jobId}/${stage}`) ?? noOutputs();
    const listing =
      tasks === undefined
        ? (outputs.listing ?? listingOf(outputs.known))
        : listingOf(tasks.map((task) => outputs.known[task]));
    if (tasks === undefined) outputs.listing = listing;
    const holders = listing.holders.map((holder) => ({
      shuffleUrl: holder.shuffleUrl,
      isLocal: isLocal(holder),
      token,
    }));
    return { holders, entries: listing.entries };
  }

  /** Forgets the outputs of a job, or of one of its stages. */
  forget(jobId: string, stage?: number): void {
    for (const key of this.#stages.keys()) {
      if (stage === undefined ? key.startsWith(`${jobId}/`) : key === `${jobId}/${stage}`)
        this.#stages.delete(key);
    }
  }
}

function noOutputs(): StageOutputs {
  return { known: [], count: 0, listing: undefined };
}

function listingOf(outputs: readonly (KnownEntry | undefined)[]): Listing {
  const holders: MapOutputHolder[] = [];
  const indexes = new Map<string, number>();
  const entries: MapOutputEntry[] = [];
  const indexOf = (holder: MapOutputHolder): number => {
    return indexes.getOrInsertComputed(holder.workerId, () => holders.push(holder) - 1);
  };
  for (const known of outputs) {
    if (known === undefined) continue;
    const { replica: _replica, ...entry } = known.entry;
    const placed = { ...entry, holder: indexOf(known.holder) };
    const path = known.entry.replica?.path;
    if (known.replica === undefined || path === undefined) entries.push(placed);
    else entries.push({ ...placed, replica: { holder: indexOf(known.replica), path } });
  }
  return { holders, entries };
}
