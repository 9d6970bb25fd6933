import { on, once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, it, onTestFinished } from "vitest";
import { watchedStore } from "../src/objects/watched-store.js";
import { openCalls } from "../src/open-calls.js";
import type { InputStore } from "../src/places/object-store.js";
import { openRequest } from "../src/requests/http-connections.js";
import { retried, Transient } from "../src/requests/retries.js";

/** Makes more checks than a call may take, with a step before each. */
async function hangAfter(step?: () => unknown): Promise<string | undefined> {
  let hang: string | undefined;
  for (let check = 0; check < 6; check += 1) {
    await step?.();
    hang = openCalls.check(3);
  }
  return hang;
}

it.each([
  ["do not hang while the oldest ones end", "shift", undefined],
  ["hang if only later ones end", "pop", "find in the store for tape://"],
] as const)("the calls of a custom store %s", async (_, take, expected) => {
  const answers: ((found: undefined) => void)[] = [];
  const own: Partial<InputStore> = { find: () => new Promise((resolve) => answers.push(resolve)) };
  const store = watchedStore(own as InputStore, "tape");
  const calls = Array.from({ length: 10 }, () => store.find("key"));
  const answer = (): unknown => {
    answers[take]()!(undefined);
    return calls[take]();
  };
  const hang = await hangAfter(answer);
  while (calls.length > 0) await answer();
  expect(hang).toBe(expected);
});

it("a retried request hangs only while its server is silent", async () => {
  const server = createServer().listen(0, "127.0.0.1");
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, "listening");
  const requests = on(server, "request");
  const next = async (): Promise<ServerResponse> => (await requests.next()).value![1];
  const url = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  let sent!: ReturnType<typeof openRequest>;
  const done = retried({ firstMs: 1, maxMs: 1 }, "read", async () => {
    try {
      sent = openRequest(url, { method: "GET", path: "/", headers: {} }, {}).end();
      const [answer] = (await once(sent, "response")) as [IncomingMessage];
      await once(answer.resume(), "end");
      if (answer.statusCode !== 200) throw new Error("throttled");
    } catch (cause) {
      throw new Transient(new Error("the try failed", { cause }), 9);
    }
  });

  await next();
  sent.setTimeout(1);
  const refusal = await next();
  expect(await hangAfter()).toBe("a request that gets no answer");
  refusal.writeHead(429).end();
  await next();
  expect(await hangAfter()).toBeUndefined();

  sent.setTimeout(1);
  const download = await next();
  download.flushHeaders();
  const [body] = (await once(sent, "response")) as [IncomingMessage];
  expect(await hangAfter(() => download.write("x") && once(body, "data"))).toBeUndefined();
  expect(await hangAfter()).toBe("a request that gets no answer");
  download.end();
  await done;
  expect(await hangAfter()).toBeUndefined();
});
