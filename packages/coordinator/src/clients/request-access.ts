import type { ErrorReport } from "@fanfold/job";
import type { ClientRequest } from "@fanfold/protocol";
import { type Access, authorize, type Peer } from "@fanfold/transport";

/** The access that each request needs. A read-only client may not get the code and parameters of jobs. */
export const requestAccess: Readonly<Record<ClientRequest["type"], Access>> = {
  describeCluster: "read",
  getJob: "read",
  listJobs: "read",
  watchJob: "read",
  listEvents: "read",
  listSchedules: "read",
  getSchedule: "read",
  updateSchedule: "control",
  setSchedule: "control",
  changeSchedule: "control",
  getSpec: "control",
  getBundle: "control",
  showRows: "control",
  hasBundle: "control",
  putBundle: "control",
  submit: "control",
  takeSnapshot: "control",
  cancel: "control",
  pause: "control",
  resume: "control",
  drainWorker: "control",
  takeBackup: "control",
  checkCluster: "control",
  askWorkers: "control",
  // The leader sends the cluster's secret to a new member.
  changeMembers: "replicate",
  invite: "replicate",
  revoke: "replicate",
  listAccess: "replicate",
};

/** Returns why a peer may not send this request, if so. */
export function accessRefusal({ type }: ClientRequest, peer: Peer): ErrorReport | undefined {
  if (authorize(requestAccess[type], peer) === undefined) return undefined;
  const needed = requestAccess[type] === "replicate" ? "the cluster's secret" : "a client token";
  const message = `A token of role ${peer.role} is not allowed to do this (${type}): it requires ${needed}.`;
  return { code: "UNAUTHORIZED", message };
}
