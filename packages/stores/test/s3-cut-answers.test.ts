/** Answers of S3 that say 200 and are incomplete. No real service gives them on demand, so a server on loopback does. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { S3Store } from "../src/services/s3-store.js";

let answers: string[] = [];
const server = createServer((request, response) =>
  request.resume().on("end", () => response.end(answers.shift())),
);
const store = new S3Store("bucket");
const upload = { key: "part", id: "u1" };

beforeAll(async () => {
  await once(server.listen(0, "127.0.0.1"), "listening");
  vi.stubEnv("AWS_ACCESS_KEY_ID", "dummy");
  vi.stubEnv("AWS_SECRET_ACCESS_KEY", "dummy");
  vi.stubEnv("AWS_EC2_METADATA_DISABLED", "true");
  vi.stubEnv("AWS_ENDPOINT_URL_S3", `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
});
afterAll(() => {
  vi.unstubAllEnvs();
  server.close().closeAllConnections();
});

async function keys(): Promise<string[]> {
  const found: string[] = [];
  for await (const page of store.list("")) found.push(...page.map(({ key }) => key));
  return found;
}
const listing = (rest: string): string =>
  `<ListBucketResult xmlns="x"><Contents><Key>a</Key></Contents>${rest}`;

test("an upload is complete only when the answer has its whole result", async () => {
  const start = '<?xml version="1.0"?>\n<CompleteMultipartUploadResult>';
  answers = ["", "  \n", start, `${start}</CompleteMultipartUploadResult>`];
  expect(await store.completeUpload(upload, [{ number: 1, version: "e", bytes: 1 }])).toBe(true);
  expect(answers).toEqual([]);
});

test("a listing that is cut off is asked for again", async () => {
  answers = [listing("<Cont"), listing("<Contents><Key>b</Key></Contents></ListBucketResult>")];
  expect(await keys()).toEqual(["a", "b"]);
});

test("a truncated listing without a new token is an error, of objects and of parts", async () => {
  const truncated = "<IsTruncated>true</IsTruncated>";
  answers = [listing(`${truncated}</ListBucketResult>`)];
  await expect(keys()).rejects.toThrow("cannot be continued");
  answers = new Array(2).fill(
    listing(`${truncated}<NextContinuationToken>t</NextContinuationToken></ListBucketResult>`),
  );
  await expect(keys()).rejects.toThrow("cannot be continued");
  answers = [`<ListPartsResult>${truncated}</ListPartsResult>`];
  await expect(store.partsOf(upload)).rejects.toThrow("cannot be continued");
});
