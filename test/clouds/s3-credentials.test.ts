/** A task that runs longer than its credentials last. A server on loopback stands in for S3, to see whose requests arrive. */
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { FanfoldProcess, fanfold, jobs, startCoordinator, tempFolder } from "../harness/fanfold-process.js";

it("a running task gets the new credentials of its worker's profile, and never those of another", async () => {
  const home = tempFolder();
  mkdirSync(join(home, ".aws"));
  const profiles = (key: string) => {
    const profile = (name: string, id: string) =>
      `[${name}]\naws_access_key_id=${id}\naws_secret_access_key=dummy\naws_session_token=t\n`;
    writeFileSync(join(home, ".aws", "credentials"), profile("default", "stranger") + profile("job", key));
  };
  profiles("first");
  const text = Buffer.from("a a\n".repeat(50_000));
  const keys: string[] = [];
  let hasExpired = false;
  const server = createServer(({ method, headers }, response) => {
    const [, key = ""] = /Credential=(\w+)/.exec(headers.authorization ?? "") ?? [];
    const [start = 0, last = text.length - 1] = headers.range?.match(/\d+/g)?.map(Number) ?? [];
    if (key !== keys.at(-1)) keys.push(key);
    // Only the task reads to the end.
    if (method === "GET" && last === text.length - 1 && !hasExpired) {
      hasExpired = true;
      profiles("second");
    }
    if (hasExpired && key !== "second")
      response.writeHead(400).end("<Error><Code>ExpiredToken</Code></Error>");
    else
      response
        .writeHead(200, {
          etag: "1",
          "content-length": last + 1 - start,
          "last-modified": new Date(0).toUTCString(),
        })
        .end(text.subarray(start, last + 1));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  const { url } = await startCoordinator(tempFolder());
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const env = { HOME: home, AWS_PROFILE: "job", AWS_ACCESS_KEY_ID: "", AWS_EC2_METADATA_DISABLED: "true" };
  const worker = new FanfoldProcess(
    ["worker", "--coordinators", url, "--data-dir", tempFolder(), "--slots", "1", "--s3-endpoint", endpoint],
    { env },
  );
  await worker.printed(/worker is up/);
  const options = ["--coordinators", url, "--out", join(home, "out"), "--max-attempts", "1", "--quiet"];
  expect(
    await fanfold(["submit", join(jobs, "word-count.ts"), "s3://bucket/words", ...options]),
  ).toMatchObject({ exitCode: 0 });
  expect(keys).toEqual(["first", "second"]);
});
