/**
 * Takes cluster snapshots (Chandy–Lamport) repeatedly, with the same request as users, and checks their
 * invariants. A snapshot may be aborted at any time, but a completed one must be consistent.
 */
import { FanfoldError } from "@fanfold/job";
import { checkClusterSnapshot } from "@fanfold/protocol";
import { pause } from "@fanfold/transport";
import { CoordinatorClient, isPassing } from "fanfold/internal";
import { type Cluster, clusterToken } from "../machines/cluster.js";

/** The pause between two snapshots. */
const restMs = { least: 50, most: 800 } as const;
/** The time limit of one snapshot, which a cut link can block. */
const snapshotTimeoutMs = 1_500;

export class Onlooker {
  readonly #cluster: Cluster;
  snapshots = 0;
  /** The description of the first violated invariant. */
  violation: string | undefined;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  async watch(isOver: () => boolean): Promise<void> {
    const { surroundings } = this.#cluster.process("onlooker");
    const chance = this.#cluster.world.chance("onlooker");
    const target = { coordinators: this.#cluster.urls, token: clusterToken, surroundings };
    let client: CoordinatorClient | undefined;
    while (!isOver()) {
      await pause(surroundings.clock, chance.between(restMs.least, restMs.most));
      try {
        client ??= await CoordinatorClient.connect(target);
        await this.#take(client);
      } catch (error) {
        if (!isHarmless(error)) throw error;
        client?.close();
        client = undefined;
      }
    }
    client?.close();
  }

  async #take(client: CoordinatorClient): Promise<void> {
    const answer = await client.request({ type: "takeSnapshot", timeoutMs: snapshotTimeoutMs });
    if (answer.type !== "snapshot") return;
    this.snapshots += 1;
    const [violation] = checkClusterSnapshot(answer.picture);
    if (violation === undefined) return;
    const { rule, message } = violation;
    this.#cluster.world.note(`a snapshot breaks the rule "${rule}": ${message}`);
    this.violation ??= `a snapshot of the cluster breaks the rule "${rule}": ${message}`;
  }
}

function isHarmless(error: unknown): boolean {
  if (isPassing(error)) return true;
  return (
    error instanceof FanfoldError && (error.code === "SNAPSHOT_ABORTED" || error.code === "LIMIT_EXCEEDED")
  );
}
