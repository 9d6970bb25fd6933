/**
 * A process' listener: an HTTP server whose upgrades go to named routes. It listens on loopback by default, and every
 * route requires a token.
 */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { createServer as createSecureServer, type Server as SecureServer } from "node:https";
import type { AddressInfo } from "node:net";
import type { Duplex } from "node:stream";
import { FanfoldError } from "@fanfold/job";
import { protocolVersion as ownVersion } from "@fanfold/protocol";
import { type WebSocket, WebSocketServer } from "ws";
import { type Authenticator, bearerOf } from "./access/authenticator.js";
import { isOwnHost } from "./access/host-header.js";
import { linkRates, MessageRate, type RateLimit, throttledAccess } from "./access/message-rate.js";
import { mismatchStatus, protocolHeader, spokenProtocol } from "./access/protocol-header.js";
import { callerOf, diallerHeader, type RefusedPeer, RefusedPeers } from "./access/refused-peers.js";
import { type Access, authorize, type Peer } from "./access/roles.js";
import type { TlsIdentity } from "./access/tls-identity.js";
import { createToken, isSameToken } from "./access/token.js";
import { OpenLinks } from "./links/open-links.js";
import { isProgress } from "./links/part-frame.js";
import { WebSocketLink } from "./links/web-socket-link.js";
import type { Codec, Link, LinkHandlers } from "./ports.js";

/** A peer that has not sent its whole request within this time is disconnected (slow loris). */
const requestTimeoutMs = 10_000;
/** The maximum number of connections; further ones are refused. Even a fleet of 2,000 workers needs fewer. */
const connectionsMax = 10_000;

/** How often connections are checked against `requestTimeoutMs`. */
const connectionCheckMs = 1_000;
/** The maximum size of a request's headers. Fanfold's own requests have some 300 bytes. */
const headerBytesMax: number = 8 * 1024;
/** The peer must send its first message within this time. */
const firstMessageTimeoutMs = 10_000;
/** Links are checked by a ping at this interval. If nothing has arrived by the next one, the link is closed. */
const defaultPingIntervalMs = 30_000;
/** Limits the fragments of one message, and the buffered chunks of incomplete ones. */
const fragmentsMax = 1_024;
/** How long a link that exceeds its rate is not read, if it is not closed. */
const throttleMs = 100;
/** The longest delay of a Node timer. */
const timerMsMax = 2 ** 31 - 1;

/** Requests for unknown routes are compared with this, so that they take as long as others. */
const unguessable: string = createToken();

export interface ListenOptions {
  /** Default `127.0.0.1`. */
  readonly host?: string;
  /** Default 0: any free port. */
  readonly port?: number;
  readonly frameBytesMax: number;
  /** Default 30 s. */
  readonly pingIntervalMs?: number;
  /** The protocol version that is spoken. Default: this build's. */
  readonly protocolVersion?: number;
  /** Called once for each peer that is refused, and again if it was accepted in between. */
  readonly onRefused?: (refused: RefusedPeer) => void;
  /** The rate limits of links. Default `linkRates`. */
  readonly rates?: Partial<Readonly<Record<Access, RateLimit>>>;
  /** Called for each link that is closed because of what its peer sent, or did not send. */
  readonly onLinkCut?: (cut: LinkCut) => void;
  /** Identifies peers with signed tokens or certificates. Without it, only secrets are accepted. */
  readonly authenticator?: Authenticator;
  /** Serves only wss:// and https://. With `ca`, callers may present a certificate. */
  readonly tls?: TlsIdentity;
  /** Host names of this listener, besides loopback and bare addresses. */
  readonly hostNames?: ReadonlySet<string>;
  /** Answers requests that are not upgrades. Without it, they get 404. */
  readonly serve?: (request: IncomingMessage, response: ServerResponse) => void;
}

/** A link that this side closed because its peer broke the rules. */
export interface LinkCut {
  readonly path: string;
  /** `rate`: too many messages; `message`: one that does not match its schema; `silence`: no message, or no answer. */
  readonly why: "rate" | "message" | "silence";
  /** The peer's name in its token or certificate. */
  readonly peer: string | undefined;
}

/** Accepts links on a path. */
export interface Route {
  readonly path: string;
  /** A secret that gives access. */
  readonly token: string;
  /** Decides which roles have access. Without it, only the secret gives access. */
  readonly access?: Access;
  /** The protocol versions that are accepted. Default: only that of the listener. */
  readonly protocols?: readonly number[];
  accept(upgrade: AcceptUpgrade, peer: Peer): void;
  /** Called for a caller that has access, but speaks another protocol. It is refused unless this returns a substitute for `accept`. */
  onOtherProtocol?(address: string, protocol: string): Route["accept"] | undefined;
}

/**
 * Accepts the connection. Call it synchronously and at most once; if a route does not call it, the connection is
 * refused.
 */
export type AcceptUpgrade = <In, Out>(
  codec: Codec<In, Out>,
  open: (link: Link<Out>) => LinkHandlers<In>,
) => void;

export interface Listener {
  readonly host: string;
  readonly port: number;
  /** `ws://host:port`. */
  readonly url: string;
  /** Uses this certificate and authority for later callers. Absent if links are not encrypted. */
  renew?(tls: TlsIdentity): void;
  /** Closes every link and stops listening. */
  close(): Promise<void>;
}

/** Starts a listener. @throws `USAGE` if the address cannot be used */
export async function listen(options: ListenOptions, routes: readonly Route[]): Promise<Listener> {
  const host = options.host ?? "127.0.0.1";
  const server = serverFor(options);
  const sockets = new WebSocketServer({
    noServer: true,
    perMessageDeflate: false,
    maxPayload: options.frameBytesMax,
    maxFragments: fragmentsMax,
  });
  const refusedPeers = new RefusedPeers();
  const open = new OpenLinks(options.tls?.ca);
  const stopWatching = options.authenticator?.onChange(() => open.closeRefused());
  server.on("upgrade", (request, socket, head) => {
    socket.on("error", () => socket.destroy());
    const route = routes.find((candidate) => candidate.path === pathOf(request));
    const admission = admit(request, route, options);
    const caller = callerOf(request.headers[diallerHeader], request.socket.remoteAddress, pathOf(request));
    if (typeof admission === "number" || route === undefined) {
      const status = typeof admission === "number" ? admission : 401;
      refuse(socket, status, options.protocolVersion);
      const speaks = spokenProtocol(request.headers[protocolHeader]);
      const refused = {
        ...caller,
        status,
        ...(status === mismatchStatus ? { speaks } : causeOf(request, status, options)),
      };
      if (refusedPeers.refused(refused)) options.onRefused?.(refused);
      return;
    }
    const { peer, substitute } = admission;
    if (substitute === undefined) refusedPeers.admitted(caller);
    let isAccepted = false;
    (substitute ?? route.accept.bind(route))((codec, handlersOf) => {
      isAccepted = true;
      sockets.handleUpgrade(request, socket, head, (webSocket) => {
        let handlers: LinkHandlers<never> | undefined;
        const told = (why: LinkCut["why"]): void =>
          options.onLinkCut?.({ path: route.path, why, peer: peer.name });
        const link = new WebSocketLink(
          webSocket,
          codec,
          {
            onMessage: (message) => handlers?.onMessage(message as never),
            onClose: (reason) => handlers?.onClose(reason),
            onInvalid: () => told("message"),
          },
          { stream: request.socket, frameBytesMax: options.frameBytesMax },
        );
        // Skip the liveness checks for an executor's link, because user code may block the executor for
        // minutes. Its daemon watches the process, and the stall timeout limits the task.
        if (route.access !== "execute") watchOver(webSocket, link, { ...peer, ...options }, told);
        limitRate(webSocket, link, route.access ?? "control", options.rates ?? {}, told);
        const isAdmitted = (): boolean => typeof admit(request, route, options) !== "number";
        webSocket.once("close", open.add({ link, request, isAdmitted }));
        handlers = handlersOf(link) as LinkHandlers<never>;
      });
    }, peer);
    if (!isAccepted) refuse(socket, 503);
  });
  await bind(server, host, options.port ?? 0);
  const { port } = server.address() as AddressInfo;
  const scheme = options.tls === undefined ? "ws" : "wss";
  return {
    host,
    port,
    url: `${scheme}://${host.includes(":") ? `[${host}]` : host}:${port}`,
    ...(options.tls && { renew: (tls: TlsIdentity) => renew(server as SecureServer, open, tls) }),
    close: () => closeServer(server, sockets).finally(stopWatching),
  };
}

function renew(server: SecureServer, open: OpenLinks, tls: TlsIdentity): void {
  server.setSecureContext({ ...tls, minVersion: "TLSv1.2" });
  open.trust(tls.ca);
}

function serverFor({ tls, serve }: ListenOptions): Server {
  const limits = {
    requestTimeout: requestTimeoutMs,
    headersTimeout: requestTimeoutMs,
    connectionsCheckingInterval: connectionCheckMs,
    maxHeaderSize: headerBytesMax,
  };
  // A certificate is optional, because a token is enough.
  const asksCertificate = { requestCert: tls?.ca !== undefined, rejectUnauthorized: false };
  const server =
    tls === undefined
      ? createServer(limits)
      : createSecureServer({
          ...limits,
          ...tls,
          ...asksCertificate,
          minVersion: "TLSv1.2",
          handshakeTimeout: requestTimeoutMs,
        });
  server.maxConnections = connectionsMax;
  server.on("request", serve ?? notFound);
  // Without this handler, Node would answer a caller that breaks off in the middle of its headers.
  server.on("clientError", (_error, socket) => socket.destroy());
  return server;
}

/** Returns the caller, or the HTTP status to refuse it with. The status does not reveal which routes exist. */
function admit(
  request: IncomingMessage,
  route: Route | undefined,
  { authenticator, hostNames, protocolVersion = ownVersion }: ListenOptions,
): { readonly peer: Peer; readonly substitute?: Route["accept"] } | number {
  // Only browsers send Origin, and no page opens links. Refusing it prevents cross-site WebSockets.
  if (request.headers.origin !== undefined) return 403;
  if (!isOwnHost(request.headers.host, hostNames ?? noNames)) return 403;
  const peer = identify(request, route, authenticator);
  if (peer === undefined || route === undefined) return 401;
  const isOpen = route.access === undefined || route.access === "execute";
  const refusal = isOpen ? undefined : authorize(route.access as Access, peer);
  if (refusal !== undefined) return refusal;
  const theirs = request.headers[protocolHeader];
  if ((route.protocols ?? [protocolVersion]).some((each) => String(each) === theirs)) return { peer };
  const substitute = route.onOtherProtocol?.(request.socket.remoteAddress ?? "", spokenProtocol(theirs));
  return substitute === undefined ? mismatchStatus : { peer, substitute };
}

/** Tells the three causes of status 403 apart, for the log. */
function causeOf(
  { headers }: IncomingMessage,
  status: number,
  { hostNames }: ListenOptions,
): Pick<RefusedPeer, "cause"> {
  if (status !== 403 || headers.origin !== undefined) return {};
  return { cause: isOwnHost(headers.host, hostNames ?? noNames) ? "role" : "host" };
}

const noNames: ReadonlySet<string> = new Set();

function identify(
  request: IncomingMessage,
  route: Route | undefined,
  authenticator: Authenticator | undefined,
): Peer | undefined {
  const isGated = authenticator !== undefined && route?.access !== undefined && route.access !== "execute";
  if (isGated) return authenticator.identify(request);
  const given = bearerOf(request.headers);
  const isKnown = given !== undefined && isSameToken(given, route?.token ?? unguessable);
  return isKnown ? { role: "admin", name: undefined, expiresMs: undefined } : undefined;
}

/** Closes a link that is silent or dead, or whose token has expired. */
function watchOver(
  socket: WebSocket,
  link: Link<never>,
  { expiresMs, pingIntervalMs = defaultPingIntervalMs }: Peer & Pick<ListenOptions, "pingIntervalMs">,
  told: (why: LinkCut["why"]) => void,
): void {
  const silence = setTimeout(() => {
    told("silence");
    link.cut("said nothing");
  }, firstMessageTimeoutMs);
  socket.once("message", () => clearTimeout(silence));
  let heardBytes = -1;
  const pings = setInterval(() => {
    // A message may take longer than this to arrive, but its bytes are signs of life.
    if (link.receivedBytes === heardBytes) {
      told("silence");
      socket.terminate();
      return;
    }
    heardBytes = link.receivedBytes;
    socket.ping();
  }, pingIntervalMs);
  const leftMs = expiresMs === undefined ? timerMsMax : expiresMs - Date.now();
  const expiry = setTimeout(() => link.close("the token has expired"), Math.min(leftMs, timerMsMax));
  for (const timer of [silence, pings, expiry]) timer.unref();
  socket.once("close", () => {
    clearTimeout(silence);
    clearInterval(pings);
    clearTimeout(expiry);
  });
}

/** Closes a link that exceeds the message rate of its route. An executor's link is read more slowly instead. */
function limitRate(
  socket: WebSocket,
  link: { refuse(code: "RATE_EXCEEDED", reason: string): void },
  access: Access,
  rates: NonNullable<ListenOptions["rates"]>,
  told: (why: LinkCut["why"]) => void,
): void {
  const limit = rates[access] ?? linkRates[access];
  const rate = new MessageRate(limit, performance.now());
  const count = (): void => {
    if (socket.readyState !== socket.OPEN || rate.take(performance.now())) return;
    if (throttledAccess.has(access)) {
      if (socket.isPaused) return;
      socket.pause();
      setTimeout(() => socket.resume(), throttleMs).unref();
      return;
    }
    told("rate");
    link.refuse("RATE_EXCEEDED", `more than ${limit.perSecond} messages a second`);
  };
  // A large message counts once, however many parts it has.
  socket.on("message", (data) => (Buffer.isBuffer(data) && isProgress(data) ? undefined : count()));
  // Pings count as well, because they are answered without any other check.
  for (const event of ["ping", "pong"] as const) socket.on(event, count);
}

function notFound(_request: IncomingMessage, response: ServerResponse): void {
  response.writeHead(404, { "content-type": "text/plain" }).end("Not found\n");
}

function bind(server: Server, host: string, port: number): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once("error", (cause) => {
      const isTaken = "code" in cause && cause.code === "EADDRINUSE";
      const why = isTaken
        ? "the address is already in use. Choose another address, or stop the process that uses it"
        : cause.message;
      reject(new FanfoldError("USAGE", `Cannot listen on ${host}:${port}: ${why}.`, { cause }));
    });
    // Without a name, Node listens on IPv6 and IPv4 if there are both, and only on IPv4 if the system has no IPv6.
    if (host === "::") server.listen(port, resolve);
    else server.listen(port, host, resolve);
  });
}

function closeServer(server: Server, sockets: WebSocketServer): Promise<void> {
  return new Promise((resolve) => {
    for (const client of sockets.clients) client.terminate();
    sockets.close();
    server.close(() => resolve());
    server.closeAllConnections();
  });
}

function pathOf(request: IncomingMessage): string {
  return (request.url ?? "/").split("?", 1)[0] ?? "/";
}

const statusTexts: Readonly<Record<number, string>> = {
  401: "Unauthorized",
  403: "Forbidden",
  404: "Not Found",
  [mismatchStatus]: "Upgrade Required",
  503: "Service Unavailable",
};

function refuse(socket: Duplex, status: number, protocolVersion: number = ownVersion): void {
  const lines = [
    `HTTP/1.1 ${status} ${statusTexts[status] ?? "Error"}`,
    "connection: close",
    "content-length: 0",
    `date: ${new Date().toUTCString()}`,
    ...(status === mismatchStatus ? ["upgrade: websocket", `${protocolHeader}: ${protocolVersion}`] : []),
  ];
  socket.end(`${lines.join("\r\n")}\r\n\r\n`);
}
