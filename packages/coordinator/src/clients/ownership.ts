/** Names the caller of a request, and decides who may control a job. */
import { FanfoldError } from "@fanfold/job";
import type { JobSpec } from "@fanfold/scheduler";
import type { Peer } from "@fanfold/transport";

export type Caller = Pick<Peer, "role" | "name">;

/** Returns the caller's name, or its role (`admin` or `client`) if its credentials have no name. */
export function nameOf({ role, name }: Caller): string {
  return name ?? role;
}

/**
 * Checks that the caller owns the job. Jobs of earlier builds have no owner, and are open to all. @throws
 * `NOT_OWNER`
 */
export function assertOwner(caller: Caller, jobId: string, spec: JobSpec | undefined): void {
  if (caller.role === "admin" || spec?.owner === undefined || spec.owner === nameOf(caller)) return;
  const message = `Job ${jobId} belongs to ${spec.owner}, and you are ${nameOf(caller)}. Ask its owner, or run this on a coordinator's machine.`;
  throw new FanfoldError("NOT_OWNER", message);
}
