/** Opens a link to a listener. */
import { checkServerIdentity } from "node:tls";
import { FanfoldError } from "@fanfold/job";
import { protocolVersion as ownVersion } from "@fanfold/protocol";
import { WebSocket } from "ws";
import {
  mismatchStatus,
  protocolHeader,
  protocolMismatch,
  spokenProtocol,
} from "./access/protocol-header.js";
import { tokenRefusalText } from "./access/refusal-text.js";
import { diallerHeader } from "./access/refused-peers.js";
import type { GrantedRole } from "./access/roles.js";
import type { TlsIdentity } from "./access/tls-identity.js";
import { webSocketUrl } from "./address-book.js";
import { dialFailure } from "./dial-failure.js";
import { WebSocketLink } from "./links/web-socket-link.js";
import type { Codec, Link, LinkHandlers } from "./ports.js";

/** The time limit for the connection and its upgrade. */
const dialTimeoutMs = 5_000;

export interface DialOptions {
  /** The listener's address, `ws://host:port`; http:// and https:// are read as ws:// and wss://. */
  readonly url: string;
  /** The route, such as `/v1/worker`. */
  readonly path: string;
  readonly token: string;
  /** The caller's name, for the log of a listener that refuses it. It proves nothing. */
  readonly dialler?: string;
  readonly frameBytesMax: number;
  /** For wss://: the trusted authority, and the own certificate. */
  readonly tls?: TlsIdentity;
  /** Accept certificates of this role whatever their name is, because the addresses of workers change. */
  readonly believedRole?: GrantedRole;
  /** The protocol version to announce. Default: this build's. */
  readonly protocolVersion?: number;
  /** Added to the time limit while the cluster is overloaded. */
  readonly slackMs?: number | undefined;
  /** Cancels a dial that is not finished. */
  readonly signal?: AbortSignal;
}

/**
 * Opens a link to a listener.
 *
 * @throws `UNAUTHORIZED` if the token is refused, `CONNECTION_LOST` if nothing answers, `PROTOCOL_MISMATCH` if the
 * listener has another version
 */
export function dial<In, Out>(
  options: DialOptions,
  codec: Codec<In, Out>,
  handlers: LinkHandlers<In>,
): Promise<Link<Out>> {
  return new Promise((resolve, reject) => {
    const target = `${webSocketUrl(options.url)}${options.path}`;
    const { protocolVersion = ownVersion } = options;
    const socket = new WebSocket(target, {
      headers: {
        [protocolHeader]: String(protocolVersion),
        // A caller with a certificate may have no token.
        ...(options.token === "" ? {} : { authorization: `Bearer ${options.token}` }),
        ...(options.dialler === undefined ? {} : { [diallerHeader]: options.dialler }),
      },
      perMessageDeflate: false,
      maxPayload: options.frameBytesMax,
      handshakeTimeout: dialTimeoutMs + (options.slackMs ?? 0),
      ...options.tls,
      // The types of `ws` expect a boolean, but Node expects an error, or `undefined` for success.
      checkServerIdentity: identityCheck(options) as never,
    });
    const fail = (error: Error): void => reject(dialFailure(options.url, reasonOf(error), error));
    socket.once("error", fail);
    const { signal } = options;
    const giveUp = (): void => socket.terminate();
    if (signal?.aborted === true) giveUp();
    signal?.addEventListener("abort", giveUp, { once: true });
    socket.once("close", () => signal?.removeEventListener("abort", giveUp));
    socket.once("unexpected-response", (_request, response) => {
      response.resume();
      socket.terminate();
      if (response.statusCode === mismatchStatus) {
        const theirs = spokenProtocol(response.headers[protocolHeader]);
        reject(protocolMismatch(options.url, theirs, protocolVersion));
        return;
      }
      const isRefused = response.statusCode === 401 || response.statusCode === 403;
      reject(
        isRefused
          ? new FanfoldError(
              "UNAUTHORIZED",
              response.statusCode === 401
                ? `${options.url} refused the ${refusalOf(options, Date.parse(response.headers.date ?? ""))}.`
                : `${options.url} refused (HTTP 403): the token's role is not allowed to do this, or the server does not accept this host name.`,
            )
          : new FanfoldError(
              "CONNECTION_LOST",
              `${options.url} answered HTTP ${String(response.statusCode)}.`,
            ),
      );
    });
    socket.once("upgrade", ({ socket: stream }) => {
      const connection = { stream, frameBytesMax: options.frameBytesMax };
      socket.once("open", () => {
        signal?.removeEventListener("abort", giveUp);
        socket.off("error", fail);
        resolve(new WebSocketLink(socket, codec, handlers, connection));
      });
    });
  });
}

/** A listener without TLS takes the handshake for a malformed request, and closes the connection. */
function reasonOf({ message }: Error): string {
  return message.includes("before secure TLS connection")
    ? `${message}; if it runs without TLS, begin its address with ws://`
    : message;
}

function refusalOf({ token }: DialOptions, theirMs: number): string {
  return token === ""
    ? "certificate (HTTP 401): it was revoked, has expired, or belongs to another cluster"
    : `token (HTTP 401): ${tokenRefusalText(token, theirMs, Date.now())}`;
}

function identityCheck({ tls, believedRole }: DialOptions): typeof checkServerIdentity {
  return (host, certificate) => {
    const hasRole = believedRole !== undefined && certificate.subject?.OU === believedRole;
    return tls?.isSameHost === true || hasRole ? undefined : checkServerIdentity(host, certificate);
  };
}
