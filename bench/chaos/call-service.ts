/** A paid service for the benchmark of async steps: 100 ms per call, 200 calls per second, 1 % errors, and answers that vary. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";

export const callsPerSecondMax = 200;
const latencyMs = 100;

export class CallService {
  readonly counts = { requests: 0, refused: 0, paid: 0, most: 0 };
  /** When the first and the last call were answered. */
  readonly times: { firstMs: number; lastMs: number } = { firstMs: Number.POSITIVE_INFINITY, lastMs: 0 };
  #running = 0;
  /** The admitted requests of the last second. */
  readonly #window: number[] = [];
  readonly #server = createServer((_request, response) => {
    const nowMs = performance.now();
    const { counts, times } = this;
    counts.requests += 1;
    while ((this.#window[0] ?? nowMs) <= nowMs - 1_000) this.#window.shift();
    if (this.#window.length >= callsPerSecondMax) {
      counts.refused += 1;
      response.writeHead(429).end();
      return;
    }
    this.#window.push(nowMs);
    counts.most = Math.max(counts.most, ++this.#running);
    const fails = Math.random() < 0.01;
    setTimeout(() => {
      this.#running -= 1;
      response.writeHead(fails ? 500 : 200).end(String(Math.random()));
      [times.firstMs, times.lastMs] = [Math.min(times.firstMs, performance.now()), performance.now()];
      if (!fails) this.#server.emit(`paid ${++counts.paid}`);
    }, latencyMs);
  });

  /** Returns its URL. */
  async start(): Promise<string> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Resolves at this number of successful calls. */
  paid(calls: number): Promise<unknown> {
    return once(this.#server, `paid ${calls}`);
  }

  close(): void {
    this.#server.close().closeAllConnections();
  }
}
