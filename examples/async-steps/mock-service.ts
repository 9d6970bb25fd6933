/** A chat completions endpoint that labels by keywords. It takes 100 ms, and refuses every tenth request. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { setTimeout as pause } from "node:timers/promises";

export async function startMockService(): Promise<{ readonly url: string; close(): void }> {
  let requests = 0;
  const server = createServer(async (request, response) => {
    const { messages } = (await json(request)) as {
      readonly messages: readonly { readonly content: string }[];
    };
    await pause(100);
    if (++requests % 10 === 1) return void response.writeHead(429, { "retry-after-ms": "200" }).end("busy");
    const text = messages.at(-1)?.content ?? "";
    const isNegative = /broke|late|terrible|leak/i.test(text);
    const content = isNegative
      ? "Negative"
      : /great|love|excellent|perfect/i.test(text)
        ? "Positive"
        : "Neutral";
    response.end(
      JSON.stringify({
        choices: [{ message: { content } }],
        usage: { total_tokens: text.split(" ").length },
      }),
    );
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    close: () => server.close().closeAllConnections(),
  };
}
