import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { askHdfs } from "../src/services/hdfs-requests.js";
import { askS3 } from "../src/services/s3-requests.js";
import { get } from "../src/services/web-requests.js";

test("S3, HDFS and web servers are not asked again before their Retry-After", async () => {
  const times = new Map<string, number[]>();
  const server = createServer(({ url = "" }, response) => {
    times.set(url, [...(times.get(url) ?? []), performance.now()]);
    response.writeHead(times.get(url)!.length === 1 ? 503 : 200, { "retry-after": "1" }).end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => {
    vi.unstubAllEnvs();
    server.close().closeAllConnections();
  });
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  for (const name of ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"]) vi.stubEnv(name, "dummy");
  vi.stubEnv("AWS_EC2_METADATA_DISABLED", "true");
  vi.stubEnv("AWS_ENDPOINT_URL_S3", `http://${address}`);
  await Promise.all([
    askS3("bucket", { method: "DELETE", key: "a" }),
    askHdfs(address, { method: "GET", key: "a", query: { op: "OPEN" } }),
    get(`http://${address}/a`, {}, async () => undefined),
  ]);
  expect([...times.values()].map(([first, second]) => second! - first! > 900)).toEqual([true, true, true]);
});
