/**
 * Decides which HTTP requests are accepted. Browsers are the main danger, because any open page may send
 * requests to localhost. So the Host header must be one of this server's names, which defeats DNS rebinding,
 * or an IP address, which scrapers use. An Origin must be this server or another coordinator of the cluster.
 * The token is read only from the Authorization header, which a foreign page cannot set without knowing it.
 */
import type { IncomingHttpHeaders, IncomingMessage } from "node:http";
import type { MeView } from "@fanfold/protocol";
import { type Authenticator, authorize, isOwnHost } from "@fanfold/transport";
import type { Access } from "./routes.js";

export interface AccessControlOptions {
  /** Identifies callers. */
  readonly authenticator: Authenticator;
  /** Host names of this process, besides loopback and bare addresses. */
  readonly hostNames: ReadonlySet<string>;
  /** The URLs of the other coordinators. The page moves to one of them when its own is gone. */
  readonly peers: () => readonly string[];
}

export type Refusal = { readonly status: 401 | 403; readonly code: "UNAUTHORIZED"; readonly message: string };

export class AccessControl {
  readonly #options: AccessControlOptions;

  constructor(options: AccessControlOptions) {
    this.#options = options;
  }

  /** Checks the Host and Origin headers. This applies to every route, including those that need no token. */
  refuseAddress(headers: IncomingHttpHeaders): Refusal | undefined {
    const host = headers.host ?? "";
    if (!isOwnHost(host, this.#options.hostNames))
      return refusal(403, "The Host header does not match this server. Add the name with --host-name.");
    const { origin } = headers;
    if (origin === undefined || this.isKnownOrigin(origin, host)) return undefined;
    return refusal(403, "Requests from pages of other origins are refused.");
  }

  /** Returns whether a page of this origin was served by this coordinator or one of its peers. */
  isKnownOrigin(origin: string, host: string): boolean {
    const ours = comparable(origin);
    return (
      ours === comparable(`http://${host}`) ||
      ours === comparable(`https://${host}`) ||
      this.#options.peers().some((url) => comparable(originOf(url)) === ours)
    );
  }

  /** Returns what the caller may do, so that the page offers nothing that would be refused. */
  whoAsks(request: IncomingMessage): MeView {
    const peer = this.#options.authenticator.identify(request);
    const { role = null, name = null, expiresMs = null } = peer ?? {};
    return { role, name, expiresMs, mayControl: authorize("control", peer) === undefined };
  }

  /** Checks whether the caller has the access that the request needs. An unknown path needs read access. */
  refusePeer(request: IncomingMessage, access: Access = "read"): Refusal | undefined {
    const status = authorize(access, this.#options.authenticator.identify(request));
    if (status === undefined) return undefined;
    const message =
      status === 401
        ? "The token is missing, wrong or expired."
        : "The token's role is not allowed to do this.";
    return refusal(status, message);
  }
}

/** Returns the HTTP origin of a WebSocket URL: `http://h:1` for `ws://h:1`. */
export function originOf(url: string): string {
  return url.replace(/^ws/, "http").replace(/\/+$/, "");
}

function refusal(status: 401 | 403, message: string): Refusal {
  return { status, code: "UNAUTHORIZED", message };
}

/** Normalizes an origin, so that all loopback names compare as equal. */
function comparable(origin: string): string {
  return origin.toLowerCase().replace(/\/\/(127\.0\.0\.1|\[::1\]|localhost)(?=:|$)/, "//loopback");
}
