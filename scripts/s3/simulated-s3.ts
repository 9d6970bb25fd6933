/**
 * An S3 service in memory and on loopback, for tests and benchmarks. It logs its requests, and can delay or fail each.
 *
 *     const s3 = await SimulatedS3.start();
 *     for (const [name, value] of Object.entries(s3.variables)) vi.stubEnv(name, value);
 *     s3.put("lake/a.csv", "n\n1\n");
 *     await from("s3://lake/a.csv").toArray();
 *     countsByKind(s3.takeLog());
 */
import { once } from "node:events";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import {
  MemoryBuckets,
  type Operation,
  operationOf,
  type Reply,
  type RequestKind,
  refusal,
} from "./memory-buckets.js";

export interface LoggedRequest extends Operation {
  /** The time of its arrival, since the log began. */
  readonly atMs: number;
  /** The length of the longest sequence of requests that ends with this one, in which each began after the last had ended. */
  readonly trip: number;
  /** The open requests at its arrival, including itself. */
  readonly inFlight: number;
  /** 0 without a response. */
  status: number;
  bytesUp: number;
  bytesDown: number;
}

/** `drop` closes the connection before the request takes effect, and `cut` afterwards, within the response. */
export type Fault =
  "throttle" | "drop" | "cut" | { readonly status: number; readonly code: string } | undefined;

const latenciesMs: Readonly<Partial<Record<RequestKind, number>>> = {
  PUT: 70,
  PART: 70,
  BEGIN: 50,
  LIST: 60,
  COMPLETE: 100,
  DELETES: 100,
};

/** The typical duration of a request within an AWS region. A connection moves 80 MB/s, and a full page of a listing takes about 100 ms. */
export function awsDelayMs({ kind, bytesUp, bytesDown }: LoggedRequest): number {
  return (latenciesMs[kind] ?? 30) + (bytesUp + bytesDown) / (kind === "LIST" ? 4_500 : 80_000);
}

export class SimulatedS3 extends MemoryBuckets {
  /** Returns the time from a request's arrival to its response. */
  delayMs: (request: LoggedRequest) => number = () => 0;
  /** Is awaited before a request takes effect, so it can also hold the request back, or change objects. */
  faultOf: (request: LoggedRequest) => Fault | Promise<Fault> = () => undefined;
  readonly #server = createServer(
    { keepAliveTimeout: 60_000 },
    (request, response) => void this.#serve(request, response),
  );
  #log = emptyLog();
  #inFlight = 0;

  static async start(port = 0): Promise<SimulatedS3> {
    const s3 = new SimulatedS3();
    await once(s3.#server.listen({ port, host: "127.0.0.1", backlog: 4096 }), "listening");
    return s3;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** The environment that leads a client to this service, and to no other. */
  get variables(): Readonly<Record<string, string>> {
    return {
      AWS_ENDPOINT_URL: this.url,
      AWS_ENDPOINT_URL_S3: this.url,
      AWS_REGION: "us-east-1",
      AWS_ACCESS_KEY_ID: "simulated",
      AWS_SECRET_ACCESS_KEY: "simulated",
      AWS_EC2_METADATA_DISABLED: "true",
      NO_PROXY: "127.0.0.1",
      no_proxy: "127.0.0.1",
    };
  }

  /** Copies a local file or folder to `bucket/key`. */
  load(local: string, path: string): void {
    if (statSync(local).isFile()) this.put(path, readFileSync(local));
    else for (const name of readdirSync(local)) this.load(join(local, name), `${path}/${name}`);
  }

  /** Returns the requests since the last call, in the order of their arrival. */
  takeLog(): LoggedRequest[] {
    const { requests } = this.#log;
    this.#log = emptyLog();
    return requests;
  }

  async close(): Promise<void> {
    this.#server.close().closeAllConnections();
    await once(this.#server, "close");
  }

  async #serve(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    const [log, arrivedMs] = [this.#log, performance.now()];
    const request: LoggedRequest = {
      ...operationOf(incoming.method!, incoming.url!, incoming.headers),
      atMs: Math.round(arrivedMs - log.startMs),
      trip: log.trips + 1,
      inFlight: ++this.#inFlight,
      status: 0,
      bytesUp: 0,
      bytesDown: 0,
    };
    log.requests.push(request);
    try {
      const body = await incoming.toArray().then(Buffer.concat, () => undefined);
      request.bytesUp = body?.length ?? 0;
      const fault = body && (await this.faultOf(request));
      if (body === undefined || fault === "drop") return void response.destroy();
      const refused = fault === "throttle" ? { status: 503, code: "SlowDown" } : fault;
      const reply =
        typeof refused === "object" ? refusal(refused.status, refused.code) : this.reply(request, body);
      request.status = reply.status;
      request.bytesDown = request.kind === "HEAD" ? 0 : (reply.body?.length ?? 0);
      const leftMs = arrivedMs + this.delayMs(request) - performance.now();
      if (leftMs > 0) await setTimeout(leftMs);
      send(reply, response, fault === "cut" ? request.bytesDown >> 1 : undefined);
    } finally {
      this.#inFlight -= 1;
      log.trips = Math.max(log.trips, request.trip);
    }
  }
}

function emptyLog(): { readonly requests: LoggedRequest[]; readonly startMs: number; trips: number } {
  return { requests: [], startMs: performance.now(), trips: 0 };
}

function send({ status, headers, body }: Reply, response: ServerResponse, cutAt: number | undefined): void {
  response.writeHead(status, { ...headers, "content-length": body?.length ?? 0 });
  if (cutAt === undefined) response.end(body);
  else if (cutAt === 0) response.destroy();
  else response.write(body!.subarray(0, cutAt), () => response.destroy());
}

export function countsByKind(log: readonly LoggedRequest[]): Partial<Record<RequestKind, number>> {
  const counts: Partial<Record<RequestKind, number>> = {};
  for (const { kind } of log) counts[kind] = (counts[kind] ?? 0) + 1;
  return counts;
}

export type Totals = Record<"requests" | "trips" | "inFlight" | "bytesUp" | "bytesDown", number>;

/** `trips` is an upper bound, because a slow client also separates independent requests. Without delays, it means little. */
export function totalsOf(log: readonly LoggedRequest[]): Totals {
  const totals = { requests: log.length, trips: 0, inFlight: 0, bytesUp: 0, bytesDown: 0 };
  for (const { trip, inFlight, bytesUp, bytesDown } of log) {
    totals.trips = Math.max(totals.trips, trip);
    totals.inFlight = Math.max(totals.inFlight, inFlight);
    totals.bytesUp += bytesUp;
    totals.bytesDown += bytesDown;
  }
  return totals;
}

export function logLine({
  atMs,
  trip,
  kind,
  status,
  path,
  query,
  headers,
  bytesUp,
  bytesDown,
}: LoggedRequest): string {
  const target = path + (query.get("prefix") ?? "");
  return [
    `${atMs} ms`,
    `trip ${trip}`,
    kind,
    status,
    `${bytesUp + bytesDown} B`,
    target,
    headers.range ?? "",
  ].join("\t");
}
