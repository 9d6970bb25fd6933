import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { Authenticator, readToken } from "@fanfold/transport";
import { afterEach, expect, it } from "vitest";
import { HttpSide, type HttpSideDependencies } from "../src/http/http-side.js";

const secret = "the-secret-of-the-cluster";
const servers: Server[] = [];

async function listen(server: Server): Promise<number> {
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return (server.address() as AddressInfo).port;
}

afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

it("is asked for with a token of its own, which is good for looking alone and for a moment, and never with the caller's", async () => {
  let shown = "";
  const worker = await listen(
    createServer((request, response) => {
      shown = request.headers.authorization ?? "";
      response.setHeader("content-type", "application/json").end('{"entries":[]}');
    }),
  );
  const dependencies: Partial<HttpSideDependencies> = {
    leaderUrl: () => undefined,
    workerUrl: () => `ws://127.0.0.1:${worker}`,
    answered: () => undefined,
  };
  const authenticator = new Authenticator({ secret, nowMs: Date.now });
  const side = new HttpSide(
    {
      ownId: "a",
      authenticator,
      hostNames: new Set(),
      peers: () => [],
      pageDir: undefined,
      tls: undefined,
      requestRate: undefined,
    },
    dependencies as HttpSideDependencies,
  );
  const port = await listen(createServer((request, response) => side.serve(request, response)));
  const answer = await fetch(`http://127.0.0.1:${port}/v1/workers/w1/log`, {
    headers: { authorization: `Bearer ${secret}` },
  });
  expect([answer.status, await answer.json()]).toEqual([200, { entries: [] }]);
  expect(shown).not.toContain(secret);
  const { role, issuedMs, expiresMs } = readToken(shown.replace("Bearer ", ""));
  expect([role, expiresMs - issuedMs]).toEqual(["read-only", 10_000]);
});
