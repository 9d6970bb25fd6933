/** Opens HTTP requests to storage services and to web servers: directly or through a proxy, and with the certificate authorities of the settings. */
import { readFileSync } from "node:fs";
import {
  type ClientRequest,
  Agent as HttpAgent,
  type OutgoingHttpHeaders,
  request as requestHttp,
} from "node:http";
import { Agent as HttpsAgent, type RequestOptions, request as requestHttps } from "node:https";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { connect } from "node:tls";
import { FanfoldError } from "@fanfold/job";
import { osCodeOf } from "../os-error.js";
import type { RequestMeter } from "../request-meter.js";
import { currentStoreRun, readSignal } from "../store-run.js";
import { classOf } from "./request-turn.js";
import type { Proxies } from "./s3-settings.js";

/** A connection that receives nothing for this long is presumed dead. */
const silenceMaxMs = 30_000;

const agents = new Map<string, HttpAgent>();
/** The connections on which a response has begun and not ended. */
const arriving = new Map<ClientRequest, Socket>();

class Silence extends Error {}

/** Whether a request failed because neither the server nor its name server replied. */
export function isSilence(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  const isUnanswered = ["ETIMEDOUT", "EAI_AGAIN", "EHOSTUNREACH"].includes(osCodeOf(error) ?? "");
  return error instanceof Silence || isUnanswered || isSilence(error.cause);
}

/** Returns a number that changes while this thread downloads. */
export function arrivingBytes(): number {
  return [...arriving.values()].reduce((sum, { bytesRead }) => sum + bytesRead, 0);
}

export interface Connections {
  readonly proxies?: Proxies | undefined;
  readonly caBundle?: string | undefined;
}

interface Request {
  readonly method: string;
  readonly path: string;
  readonly headers: OutgoingHttpHeaders;
}

/** @throws `USAGE` for a proxy or a CA bundle that cannot be used */
export function openRequest(
  service: URL,
  request: Request,
  { proxies, caBundle }: Connections,
): ClientRequest {
  const proxy = proxyFor(service, proxies);
  if (proxy === undefined || service.protocol === "https:")
    return open(service, request, agentOf(service, caBundle, proxy));
  const headers = { ...request.headers, ...authorizationOf(proxy) };
  return open(proxy, { ...request, path: service.origin + request.path, headers }, agentOf(proxy, caBundle));
}

function open({ protocol, hostname, port }: URL, request: Request, agent: HttpAgent): ClientRequest {
  const sent = (protocol === "https:" ? requestHttps : requestHttp)({
    ...request,
    hostname: hostname.replace(/^\[|\]$/g, ""),
    port,
    agent,
  });
  return watchForSilence(sent.setTimeout(silenceMaxMs), silenceMaxMs);
}

/** Fails a request at its socket's timeout, and makes it known to its run, `isSilence` and `arrivingBytes`. */
export function watchForSilence(sent: ClientRequest, timeoutMs: number): ClientRequest {
  const meter = currentStoreRun()?.meter;
  if (meter !== undefined && sent.method !== "CONNECT") count(sent, meter);
  const signal = classOf(sent.method) === "read" ? readSignal() : undefined;
  if (signal !== undefined) endOnAbort(sent, signal);
  return sent
    .once("response", ({ socket }) => arriving.set(sent, socket))
    .once("close", () => arriving.delete(sent))
    .once("timeout", () => sent.destroy(new Silence(`no data was received for ${timeoutMs / 1000} seconds`)));
}

function endOnAbort(sent: ClientRequest, signal: AbortSignal): void {
  const abort = (): void => void sent.destroy();
  if (signal.aborted) abort();
  signal.addEventListener("abort", abort);
  sent.once("close", () => signal.removeEventListener("abort", abort));
}

/** Counts the bytes of the bodies. For a response that is cut off or states no length, it counts those of the connection. */
function count(sent: ClientRequest, meter: RequestMeter): void {
  meter.requests += 1;
  meter.bytesWritten += Number(sent.getHeader("content-length") ?? 0);
  if (sent.method === "HEAD") return;
  let before = 0;
  sent.once("socket", ({ bytesRead }) => {
    before = bytesRead;
  });
  sent.once("response", (response) => {
    const { socket, headers, statusCode } = response;
    if (statusCode === 204) return;
    response.once("close", () => {
      const stated = response.complete ? headers["content-length"] : undefined;
      meter.bytesRead += Number(stated ?? socket.bytesRead - before) || 0;
    });
  });
}

/**
 * Returns the proxy for a URL. `NO_PROXY` is read as curl reads it: `*`, or names that also match their
 * subdomains. A name may have a port.
 */
export function proxyFor({ protocol, hostname, port }: URL, proxies: Proxies = {}): URL | undefined {
  const given = proxies[protocol as "http:" | "https:"];
  const hosts = [
    hostname.replace(/^\[|\]$/g, ""),
    `${hostname}:${port || (protocol === "https:" ? 443 : 80)}`,
  ];
  const isDirect = (proxies.except ?? "")
    .toLowerCase()
    .split(/[\s,]+/)
    .some((entry) => {
      const name = entry.replace(/^\*?\./, "");
      return (
        entry === "*" || (name !== "" && hosts.some((host) => host === name || host.endsWith(`.${name}`)))
      );
    });
  if (given === undefined || isDirect) return undefined;
  const url = given.includes("://") ? given : `http://${given}`;
  if (URL.canParse(url) && /^https?:\/\//i.test(url)) return new URL(url);
  // The message leaves out the URL, because it may contain a password.
  throw new FanfoldError(
    "USAGE",
    `${protocol.slice(0, -1).toUpperCase()}_PROXY must be a URL such as http://proxy:3128, or NO_PROXY must name ${hostname}.`,
  );
}

function authorizationOf({ username, password }: URL): OutgoingHttpHeaders {
  if (username === "") return {};
  const user = Buffer.from(`${decodeURIComponent(username)}:${decodeURIComponent(password)}`);
  return { "Proxy-Authorization": `Basic ${user.toString("base64")}` };
}

function agentOf({ protocol }: URL, caBundle: string | undefined, proxy?: URL): HttpAgent {
  const key = JSON.stringify([protocol, caBundle, proxy]);
  let agent = agents.get(key);
  if (agent === undefined && protocol === "http:") agent = new HttpAgent({ keepAlive: true });
  if (agent === undefined) {
    agent = new HttpsAgent({
      keepAlive: true,
      ...(caBundle === undefined ? {} : { ca: authoritiesIn(caBundle) }),
    });
    if (proxy !== undefined)
      Object.assign(agent, { createConnection: tunnelsThrough(proxy, agentOf(proxy, caBundle)) });
  }
  agents.set(key, agent);
  return agent;
}

function authoritiesIn(path: string): Buffer {
  try {
    return readFileSync(path);
  } catch (cause) {
    throw new FanfoldError("USAGE", `The CA bundle for S3, ${path}, cannot be read (${osCodeOf(cause)}).`, {
      cause,
    });
  }
}

type Connect = (options: RequestOptions, done: (error: Error | null, socket?: Duplex) => void) => void;

/** Connects through a CONNECT tunnel of the proxy, so that TLS runs from end to end. */
function tunnelsThrough(proxy: URL, agent: HttpAgent): Connect {
  return ({ host = "", port, servername, ca }, done) => {
    const path = `${host?.includes(":") ? `[${host}]` : host}:${port}`;
    const sent = open(
      proxy,
      { method: "CONNECT", path, headers: { Host: path, ...authorizationOf(proxy) } },
      agent,
    );
    const fail = (reason: string, code: string | undefined, cause?: Error): void =>
      done(Object.assign(new Error(`the proxy ${proxy.host}: ${reason}`, { cause }), { code }));
    sent.on("error", (error) => fail(error.message, osCodeOf(error), error));
    sent.on("connect", ({ statusCode = 0, statusMessage }, socket) => {
      socket.setTimeout(0);
      if (statusCode === 200) return done(null, connect({ socket, host: host ?? "", servername, ca }));
      socket.destroy();
      fail(`${statusCode} ${statusMessage}`, statusCode < 500 ? "ECONNREFUSED" : "ECONNRESET");
    });
    sent.end();
  };
}
