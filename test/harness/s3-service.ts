/** Starts one S3 service for a run, when the first test file asks for it. Most runs of a few files need none. */
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { TestProject } from "vitest/node";
import { type S3Server, startS3 as startCeph } from "../../scripts/s3/ceph.js";
import { startSeaweedFs } from "../../scripts/s3/seaweedfs.js";

declare module "vitest" {
  interface ProvidedContext {
    /** Answers a request with the URL of the service. */
    s3Starter: string;
  }
}

/** `bash .ci/all seaweedfs` runs tests on the second service. */
export const isSeaweedFs = process.env["FANFOLD_TEST_S3"] === "seaweedfs";
export const startS3 = isSeaweedFs ? startSeaweedFs : startCeph;

export async function setup(project: TestProject): Promise<() => Promise<void>> {
  let service: Promise<S3Server> | undefined;
  const starter = createServer((_request, response) => {
    service ??= startS3();
    service.then(
      ({ url }) => response.end(url),
      (error) => response.writeHead(500).end(String(error)),
    );
  }).listen(0, "127.0.0.1");
  await once(starter, "listening");
  project.provide("s3Starter", `http://127.0.0.1:${(starter.address() as AddressInfo).port}/`);
  const stop = async (): Promise<void> => {
    await (await service?.catch(() => undefined))?.stop();
    service = undefined;
  };
  // In watch mode, a file must not find the objects of its last run.
  project.onTestsRerun(stop);
  return () => stop().finally(() => starter.close());
}
