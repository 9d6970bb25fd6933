/** Carries out the requests of operators on the leader: changes of members, backups and checks. */
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import { FanfoldError } from "@fanfold/job";
import {
  type ClientRequest,
  type ClientResult,
  type ClusterSummary,
  encodePlain,
  frameBytesMax,
} from "@fanfold/protocol";
import type { BundleReplicas } from "./bundle-replicas.js";
import type { ClusterChecks } from "./cluster-checks.js";
import type { MemberChanges } from "./member-changes.js";
import type { CommandLog } from "./ports.js";

export type AdminRequest = Extract<ClientRequest, { type: "changeMembers" | "takeBackup" | "checkCluster" }>;

export interface Administered {
  readonly log: CommandLog;
  /** `undefined` in an embedded cluster. */
  readonly changes: MemberChanges | undefined;
  readonly bundles: BundleReplicas;
  readonly checks: ClusterChecks;
  view(): ClusterSummary;
}

/** The rest of a frame is left for the digests of the bundles. */
const tableBytesMax: number = frameBytesMax - 2 * 1024 * 1024;

export async function administer(request: AdminRequest, cluster: Administered): Promise<ClientResult> {
  await cluster.log.confirm();
  switch (request.type) {
    case "changeMembers":
      if (cluster.changes === undefined)
        throw new FanfoldError(
          "MEMBERS_REFUSED",
          "A cluster that lives in one process has no members to change.",
        );
      await cluster.changes.change(request.change, cluster.bundles);
      return { type: "cluster", cluster: cluster.view() };
    case "takeBackup":
      return await backupOf(cluster.log);
    case "checkCluster":
      return { type: "checked", check: await cluster.checks.run(request.path, cluster.view()) };
  }
}

async function backupOf(log: CommandLog): Promise<ClientResult> {
  const snapshot = log.table.toSnapshot();
  const index = log.describe().decidedIndex;
  const table = await promisify(gzip)(encodePlain(snapshot));
  if (table.length > tableBytesMax) {
    const message = `The job table has over ${tableBytesMax / 2 ** 20} MiB after compression. Take the backup when the largest jobs have ended.`;
    throw new FanfoldError("LIMIT_EXCEEDED", message);
  }
  return {
    type: "backup",
    index,
    table,
    bundles: [...new Set(snapshot.jobs.map(({ spec }) => spec.bundle))],
  };
}
