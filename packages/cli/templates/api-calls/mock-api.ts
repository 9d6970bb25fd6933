/** A local stand-in for a text classification API. Delete it once you call a real one. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";

export interface MockApi {
  readonly url: string;
  close(): void;
}

function sentimentOf(review: string): string {
  if (/\b(broken|slow|bad)\b/i.test(review)) return "negative";
  return /\b(great|good|love)\b/i.test(review) ? "positive" : "neutral";
}

/** Listens on a free loopback port. POST a text, and it answers `{ "label": "…" }`. */
export async function startMockApi(): Promise<MockApi> {
  let requests = 0;
  const server = createServer(async (request, response) => {
    const review = await text(request).catch(() => undefined);
    if (review === undefined) return;
    // Real services fail at times. This one refuses its first request, so that you can see a retry.
    if (requests++ === 0) {
      response.writeHead(503).end();
      return;
    }
    response.writeHead(200, { "content-type": "application/json" });
    response.end(JSON.stringify({ label: sentimentOf(review) }));
  });
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  const { port } = server.address() as AddressInfo;
  return { url: `http://127.0.0.1:${port}/classify`, close: () => server.close() };
}
