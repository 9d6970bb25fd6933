/** Repeats a request after transient failures. The backoff is exponential with jitter, so that many workers do not retry at once. */
import type { IncomingHttpHeaders } from "node:http";
import { setTimeout } from "node:timers/promises";
import { type Backoff, backoffMs } from "@fanfold/job";
import { openCalls } from "../open-calls.js";
import { currentStoreRun } from "../store-run.js";
import { arrivingBytes, isSilence } from "./http-connections.js";
import type { RequestClass } from "./request-limit.js";
import { RequestTurn } from "./request-turn.js";

/** The longest pause that a server may ask for. */
const askedMsMax = 30_000;

/** Thrown by a try that may be repeated. */
export class Transient {
  /** The error of the request, if this was its last try. */
  readonly failure: unknown;
  readonly triesMax: number;
  readonly leastMs: number;

  constructor(failure: unknown, triesMax: number, leastMs = 0) {
    this.failure = failure;
    this.triesMax = triesMax;
    this.leastMs = leastMs;
  }
}

/** @param attempt gets the number of the try, from 1. @throws the reason of the run's abort, for a read */
export async function retried<T>(
  backoff: Backoff,
  kind: RequestClass,
  attempt: (tries: number, turn: RequestTurn) => Promise<T>,
): Promise<T> {
  const [turn, meter] = [new RequestTurn(kind), currentStoreRun()?.meter];
  const { signal } = turn;
  let end: (() => void) | undefined;
  meter?.beginWait();
  try {
    for (let tries = 1; ; tries += 1) {
      try {
        return await attempt(tries, turn);
      } catch (error) {
        signal?.throwIfAborted();
        if (!(error instanceof Transient)) throw error;
        if (tries >= error.triesMax) throw error.failure;
        // A try may take any time, because its connection fails unless bytes move. A refusal is an answer too.
        if (isSilence(error.failure))
          end ??= openCalls.begin("a request that gets no answer", arrivingBytes, turn.since);
        else {
          end?.();
          end = undefined;
        }
        const pauseMs = Math.max(error.leastMs, backoffMs(backoff, tries) * (0.5 + Math.random()));
        await setTimeout(pauseMs, undefined, { signal }).catch(() => signal?.throwIfAborted());
        turn.since = openCalls.checks;
        if (meter !== undefined) meter.retries += 1;
      }
    }
  } finally {
    turn.end();
    meter?.endWait();
    end?.();
  }
}

/** Returns the pause that a response asks for with `Retry-After`, or 0. */
export function askedPauseMs({ "retry-after": after = "" }: IncomingHttpHeaders): number {
  return (
    Math.min(askedMsMax, /^\d+$/.test(after) ? Number(after) * 1000 : Date.parse(after) - Date.now()) || 0
  );
}
