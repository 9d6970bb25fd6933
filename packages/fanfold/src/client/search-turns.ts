/**
 * Limits how many searches for the leader a process runs at once. A program with hundreds of jobs has a connection for each. If all of
 * them dialled at the same time, the answers would come too late, and each repeated search would delay the others further.
 */
import PQueue from "p-queue";

export const searchesMax = 16;

interface Turns<T> {
  readonly queue: PQueue;
  started: number;
  /** The latest search that found no leader, with its number among those started. */
  failed?: { readonly number: number; readonly result: T };
}

export class SearchTurns<T extends { readonly leader: unknown }> {
  readonly #byCluster = new Map<string, Turns<T>>();

  /**
   * Runs a search when it is its turn. If one that started after this call has found no leader, its result is returned instead, so
   * that a long queue does not wait for a silent cluster again and again.
   */
  async run(cluster: string, search: () => Promise<T>): Promise<T> {
    const turns: Turns<T> = this.#byCluster.get(cluster) ?? {
      queue: new PQueue({ concurrency: searchesMax }),
      started: 0,
    };
    this.#byCluster.set(cluster, turns);
    const startedBefore = turns.started;
    try {
      return await turns.queue.add(async () => {
        if (turns.failed !== undefined && turns.failed.number > startedBefore) return turns.failed.result;
        turns.started += 1;
        const number = turns.started;
        const result = await search();
        if (result.leader === undefined) turns.failed = { number, result };
        return result;
      });
    } finally {
      if (turns.queue.size + turns.queue.pending === 0) this.#byCluster.delete(cluster);
    }
  }
}
