/** What becomes of inputs and outputs on S3 when the service refuses some requests, or names are taken. */
import type { IncomingMessage } from "node:http";
import { textLines } from "@fanfold/job";
import { useS3Access } from "@fanfold/stores";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { askS3 } from "../../../stores/src/services/s3-requests.js";
import { S3Store } from "../../../stores/src/services/s3-store.js";
import {
  type Fault,
  type FaultyProxy,
  keys,
  type SharedS3,
  s3Problem,
  sharedS3,
  startProxy,
} from "../../../stores/test/s3-server.js";
import {
  checkDestination,
  discardDestination,
  planSplits,
  prepareDestination,
  publish,
} from "../../src/index.js";
import { uploadedJob } from "../s3-jobs.js";

describe.skipIf(s3Problem !== undefined)("on S3", () => {
  let server: SharedS3;
  let proxy: FaultyProxy;
  let faultOf: (request: IncomingMessage) => Fault = () => undefined;
  const store = new S3Store("refusals");
  const at = (key: string): string => `s3://refusals/${key}`;
  const refuse = (method: string, code: string): void => {
    faultOf = (request) => (request.method === method ? { status: 403, code } : undefined);
  };
  const inputsOf = async (key: string): Promise<string[]> => {
    const splits = await planSplits({ inputs: [at(key)], reader: textLines().reader, splitBytes: undefined });
    return splits.flatMap(({ ranges }) => ranges.map(({ path }) => path));
  };

  beforeAll(async () => {
    server = await sharedS3();
    proxy = await startProxy(server.url, (request) => faultOf(request));
    useS3Access({ endpoint: proxy.url, region: "us-east-1", ...keys.writer });
    await askS3("refusals", { method: "PUT" });
  });
  beforeEach(() => {
    faultOf = () => undefined;
  });
  afterAll(async () => {
    await proxy.stop();
  });

  test("an error of publishing names the service and the reason", async () => {
    const job = await uploadedJob(at("expired"));
    refuse("POST", "ExpiredToken");
    await expect(publish(job)).rejects.toThrow(
      `cannot write ${job.out}: the workers' credentials have expired (ExpiredToken from ${proxy.url}`,
    );
  });

  test("credentials that may not remove objects are refused before any task", async () => {
    refuse("DELETE", "AccessDenied");
    await expect(prepareDestination(at("append-only"), "job")).rejects.toThrow("do not allow it");
  });

  test("an output that is complete is published, though its staging cannot be removed until later", async () => {
    const job = await uploadedJob(at("untidy"));
    refuse("DELETE", "AccessDenied");
    await publish(job);
    faultOf = () => undefined;
    const files = await inputsOf("untidy");
    await discardDestination(job.out, job.jobId);
    for await (const page of store.list("untidy/"))
      for (const { key } of page) expect(key).not.toMatch(/_PENDING|\.fanfold/);
    expect(await inputsOf("untidy")).toEqual(files);
    expect(files).toContain(at("untidy/part-00000.tsv"));
  });

  test("a change is not retried once it is outdated", async () => {
    await store.write("kept", Buffer.from("old"));
    const outdated = (): Promise<void> => Promise.reject(new Error("outdated"));
    faultOf = () => ({ status: 503, code: "SlowDown" });
    await expect(store.write("kept", Buffer.from("newer"), outdated)).rejects.toThrow("outdated");
    await expect(store.remove("kept", outdated)).rejects.toThrow("outdated");
  });

  test("an object keeps an output from having its name, unless it is empty and so marks a folder", async () => {
    await store.write("report.csv", Buffer.from("old"));
    await expect(checkDestination(at("report.csv"), { force: true })).rejects.toThrow("is an object");
    await store.write("marked", Buffer.alloc(0));
    await checkDestination(at("marked"), { force: false });
    await store.write("marked/a.txt", Buffer.from("text"));
    expect(await inputsOf("marked")).toEqual([at("marked/a.txt")]);
  });

  test("an output without files is an input without records, but not before it is published", async () => {
    const job = { ...(await uploadedJob(at("no-rows"))), tasks: [] };
    await expect(inputsOf("no-rows")).rejects.toMatchObject({ code: "INPUT_NOT_FOUND" });
    await publish(job);
    expect(await inputsOf("no-rows")).toEqual([]);
  });
});
