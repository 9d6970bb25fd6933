/** Behaviour that Google documents for Cloud Storage, and that the emulator lacks. */
import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, it, onTestFinished } from "vitest";
import { useAccess } from "../src/index.js";
import { GoogleStore } from "../src/services/google-store.js";

async function storeWith(answer: RequestListener): Promise<GoogleStore> {
  const server = createServer(answer).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => server.close().closeAllConnections());
  useAccess("gs", { endpoint: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, token: "test" });
  return new GoogleStore("lake");
}

it("says why a decompressed object cannot be read, and cuts one whose range was only ignored", async () => {
  const store = await storeWith(({ url }, response) => {
    if (url!.includes("as-stored")) response.setHeader("content-encoding", "gzip");
    response
      .writeHead(200, { "x-goog-generation": "1", "x-goog-stored-content-encoding": "gzip" })
      .end("abcd");
  });
  await expect(store.read("a.gz", { start: 0, end: 4, version: "1" })).rejects.toThrow(
    "--clear-content-encoding",
  );
  expect(String(await store.read("as-stored", { start: 1, end: 3, version: "1" }))).toBe("bc");
});

it("copies a single part on a condition, in as many requests as the service needs", async () => {
  const posted: string[] = [];
  const store = await storeWith(({ method, url }, response) => {
    if (method === "GET") response.writeHead(url!.includes("?") ? 200 : 404).end("{}");
    else
      response.end(
        JSON.stringify(posted.push(url!) === 1 ? { done: false, rewriteToken: "t" } : { done: true }),
      );
  });
  expect(await store.completeUpload({ key: "a", id: "u" }, [{ number: 1, version: "", bytes: 1 }])).toBe(
    true,
  );
  const copy = "/storage/v1/b/lake/o/.fanfold-upload-u-1/rewriteTo/b/lake/o/a?ifGenerationMatch=0";
  expect(posted).toEqual([copy, `${copy}&rewriteToken=t`]);
});
