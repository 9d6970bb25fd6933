/** Adds, removes and replaces coordinators while the job runs, by the same request as `fanfold cluster add`. */
import { FanfoldError } from "@fanfold/job";
import type { MembersChange } from "@fanfold/protocol";
import type { Member } from "@fanfold/scheduler";
import { pause } from "@fanfold/transport";
import { CoordinatorClient, isPassing } from "fanfold/internal";
import type { FaultPlan } from "../faults.js";
import { type Cluster, clusterToken } from "../machines/cluster.js";
import type { Chance } from "../world/chance.js";

const membersMax = 5;

export class Operator {
  readonly #cluster: Cluster;
  readonly #plan: FaultPlan;
  readonly #chance: Chance;
  /** A coordinator that was started, and whose addition has not been confirmed. */
  #newcomer: Member | undefined;
  /** Changes that the cluster has confirmed. */
  changes = 0;

  constructor(cluster: Cluster, plan: FaultPlan) {
    this.#cluster = cluster;
    this.#plan = plan;
    this.#chance = cluster.world.chance("operator");
  }

  async work(isOver: () => boolean): Promise<void> {
    const { changeEveryMs } = this.#plan;
    if (changeEveryMs === undefined) return;
    const { surroundings } = this.#cluster.process("operator");
    const target = { coordinators: this.#cluster.urls, token: clusterToken, surroundings };
    while (!isOver()) {
      await pause(surroundings.clock, changeEveryMs * this.#chance.between(0.2, 1.8));
      let client: CoordinatorClient | undefined;
      try {
        client = await CoordinatorClient.connect(target);
        await this.#change(client);
      } catch (error) {
        if (!isPassing(error) && FanfoldError.from(error).code !== "MEMBERS_REFUSED") throw error;
      }
      client?.close();
    }
  }

  async #change(client: CoordinatorClient): Promise<void> {
    const view = await client.request({ type: "describeCluster" });
    if (view.type !== "cluster") return;
    const change = this.#choose(view.cluster.replicas);
    if (change === undefined) return;
    const answer = await client.request({ type: "changeMembers", change });
    const ids = answer.type === "cluster" ? answer.cluster.replicas.map(({ id }) => id) : [];
    if (ids.includes(change.remove ?? "") || (change.add !== undefined && !ids.includes(change.add.id)))
      throw new Error(`${JSON.stringify(change)} was confirmed, but the members are ${ids.join(", ")}`);
    this.#cluster.world.note(`the members are ${ids.join(", ")}`);
    this.changes += 1;
  }

  #choose(members: readonly Member[]): MembersChange | undefined {
    const { urls, coordinators } = this.#cluster;
    const waiting = this.#newcomer;
    const isTaken =
      members.some(({ id }) => id === waiting?.id) ||
      coordinators.some(({ name, isRemoved }) => name === waiting?.id && isRemoved);
    if (isTaken) this.#newcomer = undefined;
    // Keep one of the original coordinators, because a worker that was down all the time knows no other
    // address.
    const founders = members.filter(({ url }) => urls.includes(url));
    const removable = members.filter((member) => founders.length > 1 || !founders.includes(member));
    const kind = this.#chance.pick(["add", "remove", "replace"] as const);
    const remove = kind === "add" || removable.length === 0 ? undefined : this.#chance.pick(removable).id;
    // Keep at least three coordinators if the plan spares the workers. With fewer, one silent coordinator
    // stops the cluster for longer than the workers' leases.
    if (kind === "remove")
      return remove === undefined || members.length <= (this.#plan.sparesWorkers ? 3 : 1)
        ? undefined
        : { remove };
    if (remove === undefined && members.length >= membersMax) return undefined;
    this.#newcomer ??= this.#cluster.startNewcomer();
    return { add: this.#newcomer, ...(remove === undefined ? {} : { remove }) };
  }
}
