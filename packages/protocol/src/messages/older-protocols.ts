/**
 * Lets clients and coordinators of different releases talk to each other, in the protocol of the older one. Requests
 * of an older client are valid as they are, because later versions only add optional fields. Coordinators must all
 * have the same version, and also accept the workers of some earlier releases.
 */
import type { ErrorReport } from "@fanfold/job";
import type { Page } from "../frames/pages.js";
import type { ClientRequest, CoordinatorToClient } from "./client-messages.js";
import { protocol8 } from "./protocol-8.js";
import { protocol9 } from "./protocol-9.js";
import { protocol10 } from "./protocol-10.js";
import { protocol11 } from "./protocol-11.js";
import { protocol12 } from "./protocol-12.js";
import { protocol13 } from "./protocol-13.js";
import { type Projection, Projector, type ReleasedShapes } from "./released-shapes.js";
import type { CoordinatorToWorker, WorkerToCoordinator } from "./worker-messages.js";

const released: ReadonlyMap<number, { readonly release: string; readonly shapes: ReleasedShapes }> = new Map([
  [8, { release: "0.4.0", shapes: protocol8 }],
  [9, { release: "0.5.0", shapes: protocol9 }],
  [10, { release: "0.6.0", shapes: protocol10 }],
  [11, { release: "0.7.0", shapes: protocol11 }],
  [12, { release: "0.8.0", shapes: protocol12 }],
  [13, { release: "0.9.0", shapes: protocol13 }],
]);

/** The earlier protocol versions that this build speaks between clients and coordinators. */
export const olderProtocols: readonly number[] = [...released.keys()];

/** The earlier protocol versions that coordinators speak with workers, oldest first. */
export const olderWorkerProtocols: readonly number[] = [11, 12, 13];

/** Returns an order as such a worker understands it. It gets only jobs from clients of its own release or earlier ones. */
export function forOlderWorker(order: CoordinatorToWorker, version: number): CoordinatorToWorker {
  if (version === 13) return order;
  if (order.type === "listInputs") {
    const { stallTimeoutMs: _, ...known } = order;
    return known;
  }
  if (order.type !== "publishOutput") return order;
  const { isRetried: _isRetried, failedJobs: _failedJobs, stallTimeoutMs: _timeout, ...of12 } = order;
  const { hasSinks: _, ...of11 } = of12;
  return version === 12 ? of12 : of11;
}

/** Returns a part of such a worker's listing as a page. The last part is followed by its message. */
export function fromOlderWorker(message: WorkerToCoordinator): readonly (WorkerToCoordinator | Page)[] {
  if (message.type !== "inputsListed" || !message.splits?.length) return [message];
  const page: Page = { type: "page", list: "inputsListed.splits", index: 0, items: message.splits };
  return message.hasMore ? [page] : [page, { ...message, splits: [] }];
}

const projectors = new Map<number, Projector>();

function project(version: number, message: object, kind: "requests" | "answers"): Projection {
  const { shapes } = released.get(version)!;
  if (!projectors.has(version)) projectors.set(version, new Projector(shapes));
  return projectors.get(version)!.project(message, shapes[kind], withOlderCode);
}

/** Replaces the code of an error that the client does not know. The message then begins with the real code. */
function withOlderCode(record: Readonly<Record<string, unknown>>): Record<string, unknown> | undefined {
  const { code, message } = record;
  if (typeof code !== "string" || typeof message !== "string") return undefined;
  return { ...record, code: "JOB_FAILED", message: `${code}: ${message}` };
}

/** The names that users know, for the fields and requests that a release may lack. Others are named as they are. */
const featureNames: ReadonlyMap<string, string> = new Map([
  ["deadlineMs", "--deadline"],
  ["failOnWarnings", "--fail-on-warnings"],
  ["ignoreWarnings", "--ignore-warning"],
  ["secrets", "--secret"],
  ["parts", "--file, or packages that are sent with a job"],
  ["findPackages", "packages that are sent with a job"],
  ["schedule", "schedules"],
  ["setSchedule", "schedules"],
  ["changeSchedule", "schedules"],
  ["listSchedules", "schedules"],
  ["getSchedule", "the runs of a schedule"],
  ["updateSchedule", "schedules set"],
  ["after", "--after"],
  ["backfill", "backfills"],
  ["policy", "--catch-up and --retry-for"],
]);

function featureAmong(unknown: readonly string[]): string | undefined {
  return unknown.map((name) => featureNames.get(name)).find((name) => name !== undefined);
}

/** The coordinator adds `release` itself. Without the other fields, it gives fewer warnings, or takes the cautious way. */
const dispensable: readonly string[] = [
  "release",
  "warningCodes",
  "unsentVariables",
  "cutIntoFiles",
  "combines",
  "coalesces",
  "sparesCalls",
  "keepsRows",
  "origin",
  "outputEffects",
  "dependsOnOrder",
  "trigger",
];

/** Returns a message as a client of one of the `olderProtocols` understands it; `undefined` if there is nothing to tell. */
export function forOlderClient(
  message: CoordinatorToClient,
  version: number,
): CoordinatorToClient | undefined {
  const { value, unknown: all } = project(version, message, "answers");
  const unknown = all.filter((name) => !dispensable.includes(name));
  const projected = value as CoordinatorToClient | undefined;
  if (message.type !== "reply" || message.result === undefined) return projected;
  // A client submits a spec again, so with a field left out it would run a different job.
  const isLost = message.result.type === "spec" && unknown.length > 0;
  if (!isLost && projected?.type === "reply" && projected.result !== undefined) return projected;
  const feature = featureAmong(unknown) ?? `"${unknown[0]}"`;
  const text = `The answer involves ${feature}, which this client (Fanfold ${released.get(version)!.release}) does not know. Upgrade the client.`;
  return { type: "reply", requestId: message.requestId, error: { code: "PROTOCOL_MISMATCH", message: text } };
}

/** Returns why a cluster of one of the `olderProtocols` cannot carry out a request, if it cannot. */
export function olderClusterRefusal(request: ClientRequest, version: number): ErrorReport | undefined {
  const { unknown } = project(version, { request }, "requests");
  // The options of formats pass through unchecked, so older workers would silently ignore new ones.
  const hasNewCode =
    request.type === "submit" ||
    request.type === "setSchedule" ||
    (request.type === "resume" && request.change !== undefined);
  if (unknown.length === 0 && !hasNewCode) return undefined;
  const feature = featureAmong(unknown) ?? (hasNewCode ? "jobs from a later version" : `"${unknown[0]}"`);
  const { release } = released.get(version)!;
  const message = `The cluster runs Fanfold ${release}, which does not support ${feature}. Upgrade the cluster.`;
  return { code: "PROTOCOL_MISMATCH", message, details: { feature, theirs: String(version) } };
}
