/**
 * Remembers the workers that have valid credentials but another protocol version, for `fanfold cluster`.
 *
 * Such a worker is normally refused before it can say its name, which is also how it learns the reason. So the workers
 * of an address are let in for a moment now and then. Only the name in their greeting is read.
 */
import { greetingCodec, type RefusedWorker } from "@fanfold/protocol";
import { type Clock, mismatchText, type Route } from "@fanfold/transport";

/** A refused worker dials about once a second, so all of an address are heard in this time. */
const askingMs = 3_000;
/** Each round of asking adds two lines to the log of a worker. */
const roundMs = 60_000;
const goneMs = 15_000;
const namesPerHostMax = 100;

interface Host extends Omit<RefusedWorker, "name"> {
  roundBeganMs: number;
  dialledMs: number;
  /** When each name was last heard. */
  readonly names: Map<string, number>;
}

export class RefusedWorkers {
  readonly #clock: Pick<Clock, "elapsedMs">;
  readonly #hosts = new Map<string, Host>();

  constructor(clock: Pick<Clock, "elapsedMs">) {
    this.#clock = clock;
  }

  /** Implements `Route.onOtherProtocol`. The first connection is always refused. */
  dialled(address: string, protocol: string): Route["accept"] | undefined {
    this.#forgetGone();
    const [key, nowMs] = [`${address} ${protocol}`, this.#clock.elapsedMs()];
    const host = this.#hosts.get(key);
    if (host === undefined) {
      const reason = mismatchText(protocol);
      this.#hosts.set(key, {
        address,
        reason,
        roundBeganMs: Number.NEGATIVE_INFINITY,
        dialledMs: nowMs,
        names: new Map(),
      });
      return undefined;
    }
    host.dialledMs = nowMs;
    if (nowMs - host.roundBeganMs >= roundMs) host.roundBeganMs = nowMs;
    if (nowMs - host.roundBeganMs >= askingMs) return undefined;
    return (upgrade) =>
      upgrade(greetingCodec, (link) => ({
        onMessage: ({ worker }) => {
          if (worker !== undefined && host.names.size < namesPerHostMax) host.names.set(worker.name, nowMs);
          link.close("this worker runs another version of Fanfold");
        },
        onClose: () => undefined,
      }));
  }

  /** Returns the workers that keep dialling, except those that have joined since. */
  list(joined: readonly { readonly name: string }[]): RefusedWorker[] {
    this.#forgetGone();
    const upgraded = new Set(joined.map(({ name }) => name));
    return [...this.#hosts.values()].flatMap(({ address, reason, names }) =>
      [...names.keys()].filter((name) => !upgraded.has(name)).map((name) => ({ name, address, reason })),
    );
  }

  #forgetGone(): void {
    const nowMs = this.#clock.elapsedMs();
    for (const [key, { dialledMs, names }] of this.#hosts) {
      if (nowMs - dialledMs > goneMs) this.#hosts.delete(key);
      for (const [name, heardMs] of names) if (nowMs - heardMs > roundMs + goneMs) names.delete(name);
    }
  }
}
