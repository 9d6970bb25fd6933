/** A real S3 service for the tests, and a proxy that makes it fail. */
import { createServer, type IncomingMessage, request, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { inject } from "vitest";
import { cephProblem, type S3Server } from "../../../scripts/s3/ceph.js";
import { isSeaweedFs } from "../../../test/harness/s3-service.js";
import { notTested } from "../../../test/oracles.js";

export { keys } from "../../../scripts/s3/ceph.js";

export type SharedS3 = Pick<S3Server, "url">;

export const s3Problem = isSeaweedFs ? undefined : cephProblem;

if (s3Problem !== undefined) notTested(`S3. ${s3Problem}`);

/** Returns the service that the test files of a run share. Each uses buckets of its own. */
export async function sharedS3(): Promise<SharedS3> {
  const answer = await fetch(inject("s3Starter"));
  if (!answer.ok) throw new Error(await answer.text());
  return { url: await answer.text() };
}

/** What becomes of a request: nothing bad, an answer in place of the service's, or a connection that breaks half way. */
export type Fault = undefined | { readonly status: number; readonly code: string } | "cut";

export interface FaultyProxy {
  readonly url: string;
  stop(): Promise<void>;
}

/** Stands before the service at `url`; `faultOf` is asked about each request. */
export async function startProxy(
  url: string,
  faultOf: (request: IncomingMessage) => Fault,
): Promise<FaultyProxy> {
  const server = createServer((incoming, outgoing) => {
    const fault = faultOf(incoming);
    if (fault !== undefined && fault !== "cut") {
      incoming.resume();
      outgoing.writeHead(fault.status, { "content-type": "application/xml" });
      outgoing.end(`<Error><Code>${fault.code}</Code><Message>as the test says</Message></Error>`);
      return;
    }
    const { method, headers, url: path } = incoming;
    const forwarded = request(new URL(path ?? "/", url), { method, headers }, (answer) =>
      fault === "cut" ? cutOff(answer, outgoing) : answerWith(answer, outgoing),
    );
    forwarded.on("error", () => outgoing.destroy());
    incoming.pipe(forwarded);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const { port } = server.address() as AddressInfo;
  const stop = async (): Promise<void> => {
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
  };
  return { url: `http://127.0.0.1:${port}`, stop };
}

function answerWith(answer: IncomingMessage, outgoing: ServerResponse): void {
  outgoing.writeHead(answer.statusCode ?? 500, answer.headers);
  answer.pipe(outgoing);
}

function cutOff(answer: IncomingMessage, outgoing: ServerResponse): void {
  outgoing.writeHead(answer.statusCode ?? 500, answer.headers);
  answer.once("data", (chunk: Buffer) => {
    answer.destroy();
    outgoing.write(chunk.subarray(0, chunk.length / 2), () => outgoing.destroy());
  });
}
