/** Serves the clients of this release and of the one before. */
import type { ErrorReport } from "@fanfold/job";
import { type ClientRequest, protocolVersion, servedProtocols } from "@fanfold/protocol";
import { upgradeScheduleSpec } from "@fanfold/scheduler";

export function protocolRefusal(version: number): ErrorReport | undefined {
  if (servedProtocols.includes(version)) return undefined;
  const message = `This coordinator uses protocol ${protocolVersion}, but the client uses protocol ${version}.`;
  return { code: "PROTOCOL_MISMATCH", message };
}

/** Notes the client's protocol version in the plans of a request, because older workers may be unable to run them. */
export function withRelease(request: ClientRequest, release: number): ClientRequest {
  if (request.type === "submit") return { ...request, spec: { ...request.spec, release } };
  if (request.type === "setSchedule")
    return { ...request, spec: { ...upgradeScheduleSpec(request.spec), release } };
  if (request.type !== "resume" || request.change === undefined) return request;
  return { ...request, change: { ...request.change, release } };
}
