/**
 * Forwards requests about jobs from a follower to the leader, with the caller's token. So a page from any
 * coordinator shows the whole cluster through one address, even through a tunnel, and need not send its token
 * to another origin.
 */
import { request as httpRequest, type IncomingMessage, type ServerResponse } from "node:http";
import { request as httpsRequest } from "node:https";
import { checkServerIdentity } from "node:tls";
import type { TlsIdentity } from "@fanfold/transport";

/** The header that names the replica which forwarded a request. Such a request is not forwarded again. */
export const forwardedHeader = "fanfold-forwarded-by";
/** How long the leader may take to start its answer. After that, it counts as unreachable. */
const answerTimeoutMs = 3_000;
/** The request headers that are forwarded. No route has a body. */
const passed = ["authorization", "last-event-id", "accept"] as const;

export interface ForwardTarget {
  /** `http://host:port` of the leader, or of a daemon that is asked for its log. */
  readonly origin: string;
  /** The path to request, if it differs from the original one. */
  readonly path?: string;
  /** A token to send instead of the caller's, if the target must not see the caller's token. */
  readonly token?: string | undefined;
  /** A certificate with this role is trusted under any name, because the addresses of workers change. */
  readonly believedRole?: string;
  readonly ownId: string;
  /** A longer timeout, for a request that is known to be slow. */
  readonly timeoutMs?: number | undefined;
  /**
   * The authority to trust for https://. No client certificate is presented, because the token identifies the
   * caller.
   */
  readonly tls?: TlsIdentity | undefined;
}

/**
 * Forwards a request, and streams the answer back. Resolves to false if the target cannot be reached and
 * nothing has been answered.
 */
export function forward(
  target: ForwardTarget,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<boolean> {
  const headers: Record<string, string> = { [forwardedHeader]: target.ownId };
  for (const name of passed) {
    const value = request.headers[name];
    if (typeof value === "string") headers[name] = value;
  }
  if (target.token !== undefined) headers["authorization"] = `Bearer ${target.token}`;
  return new Promise((resolve) => {
    const ask = target.origin.startsWith("https:") ? httpsRequest : httpRequest;
    const onward = ask(`${target.origin}${target.path ?? request.url ?? "/"}`, {
      method: request.method ?? "GET",
      headers,
      agent: false,
      ...(target.tls?.ca === undefined ? {} : { ca: target.tls.ca }),
      checkServerIdentity: (host, certificate) => {
        const isBelieved =
          target.believedRole !== undefined && certificate.subject.OU === target.believedRole;
        return isBelieved ? undefined : checkServerIdentity(host, certificate);
      },
    });
    const timer = setTimeout(() => onward.destroy(), target.timeoutMs ?? answerTimeoutMs);
    // Stop the leader's answer if the caller disconnects.
    response.once("close", () => onward.destroy());
    onward.once("error", () => {
      clearTimeout(timer);
      if (response.headersSent) response.destroy();
      else resolve(false);
    });
    onward.once("response", (answer) => {
      clearTimeout(timer);
      const {
        "content-type": type,
        "content-length": length,
        "fanfold-consistency": consistency,
      } = answer.headers;
      response.writeHead(answer.statusCode ?? 502, {
        ...(type === undefined ? {} : { "content-type": type }),
        ...(length === undefined ? {} : { "content-length": length }),
        ...(typeof consistency === "string" ? { "fanfold-consistency": consistency } : {}),
        "cache-control": "no-store",
        "fanfold-replica": String(answer.headers["fanfold-replica"] ?? ""),
      });
      answer.once("error", () => response.destroy());
      answer.pipe(response);
      resolve(true);
    });
    onward.end();
  });
}
