import { openCalls } from "../open-calls.js";
import { isUninterrupted, readSignal } from "../store-run.js";
import { type RequestClass, RequestLimit } from "./request-limit.js";

/** The requests in flight from this process to one host. A NameNode has few threads, and a web server expects a browser. */
const inFlightMax = { service: 128, hdfs: 32, web: 8, custom: 16 } as const;

const limits = new Map<string, RequestLimit>();

/** The place of one request among those in flight. It is kept between tries, unless the host has asked for fewer requests. */
export class RequestTurn {
  /** Set for a read that ends with its run. */
  readonly signal: AbortSignal | undefined;
  /** The value of `openCalls.checks` when the try began. Time in the queue is no sign of a hang. */
  since: number = openCalls.checks;
  readonly #kind: RequestClass;
  readonly #limits: Map<string, RequestLimit>;
  #held: { readonly key: string; readonly limit: RequestLimit } | undefined;
  #cuts = 0;
  #isRetry = false;

  constructor(kind: RequestClass, among: Map<string, RequestLimit> = limits) {
    this.#kind = kind;
    this.#limits = among;
    this.signal = kind === "read" ? readSignal() : undefined;
  }

  /** Call it before each try. Returns a promise of true if the request must wait. @throws the reason of the signal */
  take(type: keyof typeof inFlightMax, host: string): Promise<true> | undefined {
    if (this.#held !== undefined) return undefined;
    // Commits have their own limit, so that the check of a lease or a lock never waits for the downloads of another run.
    const key = `${type} ${host} ${isUninterrupted()}`;
    const limit = this.#limits.get(key) ?? new RequestLimit(inFlightMax[type]);
    const waiting = limit.enter(this.#kind, this.signal, this.#isRetry);
    this.#limits.set(key, limit);
    const hold = (): true => {
      [this.#held, this.#cuts, this.#isRetry] = [{ key, limit }, limit.cuts, true];
      this.since = openCalls.checks;
      return true;
    };
    return waiting === undefined ? void hold() : waiting.then(hold);
  }

  /** Idempotent. @param status that of the response, if the request has failed */
  end(status?: number): void {
    if (this.#held === undefined) return;
    const { key, limit } = this.#held;
    this.#held = undefined;
    if (isThrottling(status)) limit.leaveRefused(this.#cuts);
    else limit.leave();
    if (limit.isAtRest) this.#limits.delete(key);
  }

  /** Notes a failed try. A change gives up its place, because the check of its lease needs one. */
  fail(status: number): void {
    if (isThrottling(status) || this.#kind === "change") this.end(status);
  }
}

function isThrottling(status: number | undefined): boolean {
  return status === 503 || status === 429;
}

export function classOf(method: string, isUpload = false): RequestClass {
  if (method === "GET" || method === "HEAD") return "read";
  return isUpload ? "upload" : "change";
}
