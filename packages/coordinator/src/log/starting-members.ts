/** Decides which members a replica starts with, and refuses a command line that contradicts its data folder. */
import { FanfoldError } from "@fanfold/job";
import type { DurableState } from "@fanfold/paxos";
import type { ClusterMembers } from "@fanfold/protocol";
import type { Member } from "@fanfold/scheduler";
import type { MemberFile } from "../disk/member-file.js";

export interface ReplicaPlace {
  readonly id: string;
  /** The folder for the log and bundles of this replica. */
  readonly dataDir: string;
  /** The address of each replica, including this one. It founds a cluster; afterwards it must agree with the folder. */
  readonly peers?: ReadonlyMap<string, string> | undefined;
  /** Where others reach this replica, if `peers` does not say. Default: where it listens. */
  readonly url?: string | undefined;
  /** Asks a running cluster for its members. It is called only for a new folder, which then belongs to that cluster. */
  readonly join?: (() => Promise<ClusterMembers>) | undefined;
}

/** Returns the content of the member file; `stored` itself if that stays as it is. @throws `FOLDER_MISMATCH` */
export async function startingMembers(
  place: ReplicaPlace,
  stored: MemberFile | undefined,
  state: DurableState | undefined,
): Promise<MemberFile> {
  const { id, peers, join } = place;
  if (stored?.fencedBy !== undefined) throw fenced(place, stored.fencedBy);
  // Until it has promised something, a replica is bound to nothing, and a mistake in its options can be corrected.
  const isBound =
    state !== undefined && (state.promised.round > 0 || state.decidedIndex > 0 || state.slots.size > 0);
  if (isBound && join !== undefined && stored?.joins === undefined)
    throw contradiction(
      place,
      "it already belongs to a cluster",
      "Start it without --join, or with an empty --data-dir.",
    );
  // It may have been added meanwhile, and then the cluster may have no leader to ask without it.
  const isJoining = join !== undefined && stored?.joins !== undefined;
  if (stored !== undefined && (isBound || isJoining || (peers === undefined && join === undefined)))
    return stored;
  if (isBound) return { members: migratedMembers(place, state) };
  if (join === undefined) return { members: listOf(peers ?? new Map([[id, place.url ?? ""]])) };
  const { clusterId, members } = await join();
  // A member whose disk was lost takes its old place.
  const isMember = members.some((member) => member.id === id);
  return { members, joins: clusterId ?? "", ...(isMember ? { hasJoined: true } : {}) };
}

/**
 * Reconstructs the members for a data folder of an earlier build. Such a folder does not list them, but it
 * remembers each peer that the replica has heard.
 */
function migratedMembers(place: ReplicaPlace, { remembered, snapshot }: DurableState): readonly Member[] {
  const { id, peers = new Map([[id, place.url ?? ""]]) } = place;
  const known = [...new Set([id, ...remembered.keys(), ...(snapshot?.members ?? [])])].sort();
  const kept = known.filter((each) => peers.has(each)).length;
  if (known.length === 1 && peers.size > 1)
    throw contradiction(place, "it has run as a single coordinator", growAdvice);
  if (2 * kept > known.length) return listOf(peers);
  const list = known.map((each) => `${each}=HOST:PORT`).join(",");
  const advice = `Start it once with all of them, and it will record their addresses: --peers ${list}`;
  throw contradiction(place, `it belongs to a cluster of ${known.join(", ")}`, advice);
}

const growAdvice =
  "Start it without --peers. To change the members of a running cluster, use: fanfold cluster add, remove or replace";

/**
 * Compares `--peers` with the members in the folder. Different addresses are accepted only if this replica's
 * own has changed too. The whole cluster may then have moved, and the others check the list in the handshake.
 *
 * @throws `FOLDER_MISMATCH`
 */
export function checkPeers(place: ReplicaPlace, members: readonly Member[], isLogged: boolean): void {
  const { id, peers } = place;
  if (peers === undefined) return;
  const fact = `its members are ${members.map((each) => `${each.id}=${each.url.replace(/^\w+:\/\//, "")}`).join(",")}`;
  if (members.length !== peers.size || members.some((member) => !peers.has(member.id)))
    throw contradiction(place, fact, growAdvice);
  const moved = members.filter((member) => addressOf(member.url) !== addressOf(peers.get(member.id) ?? ""));
  const [first] = moved;
  if (!isLogged || first === undefined || moved.some((member) => member.id === id)) return;
  const command = `fanfold cluster replace ${first.id} ${first.id}=${addressOf(peers.get(first.id) ?? "")}`;
  throw contradiction(place, fact, `Start it without --peers. If ${first.id} has moved, run: ${command}`);
}

/** Removes the scheme from a URL, because turning on TLS does not change the address. */
function addressOf(url: string): string {
  return url.replace(/^\w+:\/\//, "");
}

function contradiction({ id, dataDir }: ReplicaPlace, fact: string, advice: string): FanfoldError {
  const message = `The options of coordinator ${id} contradict its data folder ${dataDir}: ${fact}. Nothing was changed. ${advice}`;
  return new FanfoldError("FOLDER_MISMATCH", message, { details: { path: dataDir } });
}

export function fenced(
  { id, dataDir }: Pick<ReplicaPlace, "id" | "dataDir">,
  successor: string,
): FanfoldError {
  const message = `The cluster of coordinator ${id} was replaced by cluster ${successor}, in a restore or a recovery. Its data folder ${dataDir} must not be used again. Start it with an empty --data-dir and --join ADDRESS, then run: fanfold cluster add ${id}=HOST:PORT`;
  return new FanfoldError("FOLDER_MISMATCH", message, { details: { path: dataDir, successor } });
}

function listOf(peers: ReadonlyMap<string, string>): Member[] {
  return [...peers].map(([id, url]) => ({ id, url }));
}
