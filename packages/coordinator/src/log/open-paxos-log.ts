/** Assembles a replica from its storage, its log, its members, and its links to the others. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { FanfoldError } from "@fanfold/job";
import type { Message } from "@fanfold/paxos";
import type { JobLogEntry, ReplicaMessage } from "@fanfold/protocol";
import type { Surroundings } from "@fanfold/transport";
import { newClusterId } from "../cluster-id.js";
import type { CoordinatorOptions } from "../coordinator-options.js";
import type { LogFiles } from "../disk/log-files.js";
import { type MemberFile, readMemberFile, writeMemberFile } from "../disk/member-file.js";
import { NodeLogFiles } from "../disk/node-log-files.js";
import { ReplicaStorage } from "../disk/replica-storage.js";
import { checkStoredTable } from "../disk/stored-table.js";
import { timedStorage } from "../disk/timed-storage.js";
import { type PeerLinks, ReplicaNetwork } from "../peers/replica-network.js";
import type { NodeLog } from "../ports.js";
import { Members } from "./members.js";
import { PaxosLog } from "./paxos-log.js";
import { decodeMessage, encodeMessage } from "./paxos-message.js";
import { ReplicatedLog } from "./replicated-log.js";
import { checkPeers, type ReplicaPlace, startingMembers } from "./starting-members.js";

/** The folder of the log in a data folder, and the one in which a restore or a recovery prepares it. */
export const logFolder = "replica";
export const newLogFolder = "replica.new";

interface Dependencies {
  readonly log: NodeLog;
  readonly surroundings: Surroundings;
  /** Opens the folder of the log; default on this machine's disk. */
  openFiles?(dir: string): Promise<LogFiles>;
  onFatal(error: Error): void;
  onRemoved?(): void;
}

interface Handlers {
  onBundle(from: string, message: Extract<ReplicaMessage, { digest: string }>): void;
  onJobLog(entries: readonly JobLogEntry[]): void;
  /** Called when a record is durable, with the time since it was appended. */
  onSynced(elapsedMs: number): void;
  onMembersChanged(): void;
  readonly snapshot: PeerLinks;
}

/** @throws `FOLDER_MISMATCH`; `FORMAT_UNSUPPORTED`; `LOG_CORRUPT` when the disk does not hold what was acknowledged. */
export async function openPaxosLog(
  place: ReplicaPlace & Pick<CoordinatorOptions, "token" | "electionTimeoutMs">,
  { log, surroundings, openFiles = (dir) => NodeLogFiles.open(dir), onFatal, onRemoved }: Dependencies,
  { onBundle, onJobLog, onSynced, onMembersChanged, snapshot }: Handlers,
): Promise<ReplicatedLog> {
  const { id, token, dataDir, electionTimeoutMs } = place;
  const dir = join(dataDir, logFolder);
  if (existsSync(join(dataDir, newLogFolder)))
    throw new FanfoldError(
      "FOLDER_MISMATCH",
      `A restore or recovery in ${dataDir} was interrupted. Run it again.`,
    );
  const random = (): number => surroundings.randomBytes(4).readUInt32LE();
  const files = await openFiles(dir);
  const found = await readMemberFile(files, dir);
  const opened = await ReplicaStorage.open(
    dir,
    { replica: id, checkStored: checkStoredTable },
    { onFatal, random, files },
  );
  if (opened.damage !== undefined) throw opened.damage;
  const { storage, stored } = opened;
  const file = await startingMembers(place, found, stored);
  const store = (changed: MemberFile): Promise<void> => writeMemberFile(files, changed);
  if (file !== found) await store(file);
  const isNewcomer = file !== found && file.joins !== undefined && file.hasJoined !== true;
  const paxosLog = new PaxosLog(
    {
      id,
      members: file.members.map((member) => member.id),
      seed: random() >>> 1,
      isNewcomer,
      electionTimeoutMs,
    },
    {
      storage: timedStorage(storage, surroundings.clock, onSynced),
      stored,
      log,
      clock: surroundings.clock,
      newClusterId: () => newClusterId(surroundings),
      nameCluster: (clusterId) => storage.nameCluster(clusterId),
      onMembersChanged: () => replicated.refresh(),
      closeStorage: () => storage.close(),
      send: (to, message) => sendPaxos(network, to, message),
    },
  );
  const members = new Members(place, file, {
    voters: () => paxosLog.describe().members,
    roster: () => paxosLog.table.roster,
  });
  checkPeers(place, members.voters, paxosLog.table.roster !== undefined);
  const network = new ReplicaNetwork(
    {
      id,
      peers: members.plan.peers,
      token,
      surroundings,
      // Use the stored cluster id until the log has been replayed.
      clusterId: () => paxosLog.clusterId ?? storage.cluster ?? file.joins ?? null,
      formerClusters: () => paxosLog.table.formerClusters,
    },
    {
      snapshot,
      onMessage: (from, message) => {
        if (message.type === "jobLog") onJobLog(message.entries);
        else if (message.type !== "paxos") onBundle(from, message);
        // Catching up with a peer would convert the folder, which must wait until the upgrade can succeed.
        else if (!storage.hasOlderFormat || network.hasMajority)
          paxosLog.receive(from, decodeMessage(message.message));
      },
      onDisconnected: (peer) => paxosLog.disconnected(peer),
      onSuperseded: (successor) => replicated.fence(successor),
      onFatal,
    },
    log,
  );
  const replicated = new ReplicatedLog(
    { place, file, log: paxosLog, members, network },
    {
      nodeLog: log,
      clock: surroundings.clock,
      store,
      onMembersChanged,
      onFatal,
      onRemoved: () => onRemoved?.(),
    },
  );
  return replicated;
}

/**
 * Small messages overtake large ones, so entries that are still on their way look lost. Probes and answers to `fetch`
 * would only cause further copies then. They are dropped, and Paxos repeats them if they are still needed.
 */
function sendPaxos(network: ReplicaNetwork, to: string, message: Message): void {
  const isProbe = message.type === "accept" && message.entries.length === 0;
  const repairsLoss = isProbe || message.type === "entries" || message.type === "snapshot";
  if (repairsLoss && network.isSendingLargePaxos(to)) return;
  network.send(to, { type: "paxos", message: encodeMessage(message) });
}
