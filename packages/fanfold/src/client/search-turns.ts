/**
 * Limits how many searches for the leader a process runs at once. A program with hundreds of jobs has a connection for each. If all of
 * them dialled at the same time, the answers would come too late, and each repeated search would delay the others further.
 */
import PQueue from "p-queue";

export const searchesMax = 16;

interface Turns<T> {
  readonly queue: PQueue;
  started: number;
  /** The latest search, if it found a leader. */
  found?: T | undefined;
  /** The latest search that showed that there is no leader, with its number among those started. */
  failed?: { readonly number: number; readonly result: T };
}

export class SearchTurns<T extends { readonly leader: unknown }> {
  readonly #byCluster = new Map<string, Turns<T>>();
  readonly #isConclusive: (failed: T) => boolean;

  /** `isConclusive` tells a cluster without a leader from one whose leader has only answered too late. */
  constructor(isConclusive: (failed: T) => boolean) {
    this.#isConclusive = isConclusive;
  }

  /**
   * Runs a search when it is its turn, and gives it the latest success of its burst. Callers with more earlier `tries` come first. If a
   * search that started after this call has shown that there is no leader, its result is returned instead, so that a long queue does
   * not wait for a silent cluster again and again.
   */
  async run(cluster: string, tries: number, search: (found: T | undefined) => Promise<T>): Promise<T> {
    const turns: Turns<T> = this.#byCluster.get(cluster) ?? {
      queue: new PQueue({ concurrency: searchesMax }),
      started: 0,
    };
    this.#byCluster.set(cluster, turns);
    const startedBefore = turns.started;
    const inTurn = async (): Promise<T> => {
      if (turns.failed !== undefined && turns.failed.number > startedBefore) return turns.failed.result;
      turns.started += 1;
      const number = turns.started;
      const result = await search(turns.found);
      turns.found = result.leader === undefined ? undefined : result;
      if (result.leader === undefined && this.#isConclusive(result)) turns.failed = { number, result };
      return result;
    };
    try {
      return await turns.queue.add(inTurn, { priority: tries });
    } finally {
      if (turns.queue.size + turns.queue.pending === 0) this.#byCluster.delete(cluster);
    }
  }
}
