/**
 * `fanfold cluster`: shows the leader, the followers, how many more failures the cluster tolerates, and the
 * workers.
 */
import { clockSkewText } from "@fanfold/transport";
import type { ClusterSummary } from "fanfold";
import { CoordinatorClient } from "fanfold/internal";
import type { JobCommandOptions } from "../commands/jobs.js";
import { targetOf } from "../connection/target.js";
import { columns } from "../display/columns.js";
import { printJson } from "../display/json-answer.js";
import { terminalSafe } from "../display/terminal-safe.js";
import { quarantineLine, remainingText } from "../display/worker-text.js";

export async function showCluster(options: JobCommandOptions): Promise<void> {
  const view = await CoordinatorClient.describe(targetOf(options));
  if (options.json) {
    printJson(clusterJson(view));
    return;
  }
  const replicas = view.replicas.map(({ id, url, role, reachable, decidedIndex }) => {
    const lag = decidedIndex === null ? "-" : String(latestIndex(view) - decidedIndex);
    return [id, url, reachable ? role : "unreachable", String(decidedIndex ?? "-"), lag];
  });
  const lines = [
    `leader: ${view.leader ?? "none"}; ${toleranceText(view)}`,
    "",
    columns(["COORDINATOR", "URL", "ROLE", "DECIDED", "LAG"], replicas),
    ...view.replicas.flatMap(({ id, problem }) => (problem === null ? [] : [`${id}: ${problem}`])),
  ];
  if (view.isLeader) lines.push("", workersText(view), ...view.workers.flatMap(quarantineLine));
  lines.push(...new Set(view.workers.flatMap(({ neededBy = [] }) => neededBy.map(needLine))));
  for (const { name, address, reason } of view.refusedWorkers ?? [])
    lines.push(`${name} at ${address} is refused: ${reason}`);
  lines.push(...view.replicas.flatMap(({ id, clockSkewMs }) => skewLine(id, clockSkewMs)));
  lines.push(...view.workers.flatMap(({ workerId, clockSkewMs }) => skewLine(workerId, clockSkewMs)));
  process.stdout.write(`${terminalSafe(lines.join("\n"))}\n`);
}

function needLine({ jobId, state }: { readonly jobId: string; readonly state: string }): string {
  const advice = state === "paused" || state === "failed" ? "; resume or cancel it" : "";
  return `the ${state} job ${jobId} still needs workers of an earlier release${advice}`;
}

function skewLine(node: string, skewMs: number | undefined): string[] {
  return skewMs === undefined ? [] : [`${node}: its clock is ${clockSkewText(skewMs)} the leader's`];
}

function workersText({ workers, refusedWorkers }: ClusterSummary): string {
  if (workers.length === 0)
    return `No worker is connected.${refusedWorkers ? "" : " Start one: fanfold worker"}`;
  const rows = workers.map((worker) => {
    const { workerId, slots, running, phi } = worker;
    return [
      workerId,
      `${stateText(worker)}${worker.isEdge === true ? ", edge" : ""}`,
      `${running}/${slots}`,
      phi.toFixed(1),
      worker.has?.join(" ") ?? "",
      `${worker.version ?? ""}${worker.isSuperseded ? " (no longer needed)" : ""}`,
    ];
  });
  return columns(["WORKER", "STATE", "BUSY", "PHI", "HAS", "VERSION"], rows);
}

function stateText({ state, quarantine }: ClusterSummary["workers"][number]): string {
  return quarantine === null || quarantine.why === "unfit"
    ? state
    : `${state} for ${remainingText(quarantine)}`;
}

function toleranceText(view: ClusterSummary): string {
  const { toleratedFailures: left, replicas } = view;
  const blank = replicas.filter(({ role }) => role === "rejoining").length;
  const up = `${replicas.filter(({ reachable }) => reachable).length} of ${replicas.length} coordinators up${blank > 0 ? `, ${blank} without a vote` : ""}`;
  if (left < 0) return `${up}: no majority, ${-left} more needed`;
  return `${up}, ${left} more can fail`;
}

function latestIndex(view: ClusterSummary): number {
  return Math.max(0, ...view.replicas.map(({ decidedIndex }) => decidedIndex ?? 0));
}

function clusterJson(view: ClusterSummary): object {
  const latest = latestIndex(view);
  const replicas = view.replicas.map((replica) => ({
    ...replica,
    lag: replica.decidedIndex === null ? null : latest - replica.decidedIndex,
  }));
  return { ...view, logIndex: latest, replicas };
}
