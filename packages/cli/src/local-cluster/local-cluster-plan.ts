/**
 * The format of the file that lists a local cluster's processes with their arguments and addresses. The file
 * outlives the build that wrote it, so it records its format version. A file without one has version 1.
 */
import { FanfoldError } from "fanfold";

export interface ClusterPlan {
  readonly coordinators: readonly PlannedProcess[];
  readonly workers: readonly PlannedProcess[];
}

export interface PlannedProcess {
  readonly name: string;
  readonly args: readonly string[];
  /** The process's address. Set only for a coordinator. */
  readonly url?: string;
  readonly pid?: number;
}

const planFormat = 1;

export function encodePlan(plan: ClusterPlan): string {
  return `${JSON.stringify({ format: planFormat, ...plan }, null, 2)}\n`;
}

/** @throws `CONFIG_INVALID` if the text is not a plan; `FORMAT_UNSUPPORTED` if a newer build wrote it */
export function decodePlan(path: string, text: string): ClusterPlan {
  let found: unknown;
  try {
    found = JSON.parse(text);
  } catch (cause) {
    throw unreadable(path, (cause as Error).message);
  }
  const { format = planFormat, coordinators, workers } = (found ?? {}) as Readonly<Record<string, unknown>>;
  if (format !== planFormat) {
    const message = `${path} was written by another build of Fanfold: it has format ${String(format)}, and this build reads format ${planFormat}. Nothing was changed. Stop the cluster with the build that wrote it.`;
    throw new FanfoldError("FORMAT_UNSUPPORTED", message, { details: { path, format: String(format) } });
  }
  if (!areProcesses(coordinators) || !areProcesses(workers))
    throw unreadable(path, "it does not list coordinators and workers");
  return { coordinators, workers };
}

function areProcesses(value: unknown): value is readonly PlannedProcess[] {
  return Array.isArray(value) && value.every(isProcess);
}

function isProcess(value: unknown): boolean {
  const { name, args, url, pid } = (value ?? {}) as Readonly<Record<string, unknown>>;
  const isNamed =
    typeof name === "string" &&
    /^\w+$/.test(name) &&
    Array.isArray(args) &&
    args.every((arg) => typeof arg === "string");
  return isNamed && isMaybe(url, "string") && isMaybe(pid, "number");
}

function isMaybe(value: unknown, type: "string" | "number"): boolean {
  return value === undefined || typeof value === type;
}

function unreadable(path: string, why: string): FanfoldError {
  const message = `${path} cannot be read: ${why}. It lists the cluster's processes. If it is lost, stop them manually, remove the file, and start the cluster again.`;
  return new FanfoldError("CONFIG_INVALID", message, { details: { path } });
}
