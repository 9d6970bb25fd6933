/**
 * Requests to WebHDFS, the HTTP interface of HDFS. They go to the active NameNode, and are retried after
 * transient errors.
 */

import { type IncomingMessage, request as requestHttp } from "node:http";
import type { Backoff } from "@fanfold/job";
import { hdfsUser } from "../places/hdfs-location.js";
import { watchForSilence } from "../requests/http-connections.js";
import { classOf } from "../requests/request-turn.js";
import { askedPauseMs, retried, Transient } from "../requests/retries.js";

export interface HdfsRequest {
  readonly method: "GET" | "PUT" | "POST" | "DELETE";
  /** A path without its first slash. */
  readonly key: string;
  readonly query: Readonly<Record<string, string>>;
  readonly body?: Uint8Array;
  readonly beforeRetry?: (() => Promise<void>) | undefined;
}

export class HdfsError extends Error {
  /** The name of the Java exception that HDFS reported, or `unreachable`. */
  readonly kind: string;
  /** The pause that the response asks for. */
  askedMs = 0;
  /** 0 without a response. */
  status = 0;

  constructor(kind: string, message: string, options?: ErrorOptions) {
    super(message, options);
    this.kind = kind;
  }
}

/**
 * The maximum number of rounds of a request, each of which tries every NameNode. The waits between them add
 * up to about 40 seconds, enough for a failover.
 */
const roundsMax = 10;
/**
 * The maximum number of rounds if the NameNodes have never answered. It is lower, because their address is
 * probably misspelt.
 */
const unknownRoundsMax = 3;
const backoff: Backoff = { firstMs: 100, maxMs: 10_000 };
/** The socket timeout, which is the same as in Hadoop's own client. */
const silenceMaxMs = 60_000;
/**
 * The kinds of errors that are retried. They include a plain `IOException`, because DataNodes report a broken
 * write pipeline that way.
 */
const transientKinds =
  /^(?:unreachable|HTTP (?:429|5\d\d)|(?:Standby|Retriable|ObserverRetryOnActive|IO)Exception)$/;

/** For each list of NameNodes, the address that answered last. */
const answering = new Map<string, string>();

/**
 * Returns the response body, or undefined if a file that the request names is missing.
 *
 * @param nameNodes `host:port`, or several with commas between them
 * @throws `HdfsError`
 */
export async function askHdfs(nameNodes: string, request: HdfsRequest): Promise<Buffer | undefined> {
  const all = nameNodes.split(",");
  const failedNodes = new Set<string>();
  return retried(backoff, classOf(request.method), async (round, turn) => {
    let failure: HdfsError | undefined;
    for (const address of new Set([answering.get(nameNodes) ?? all[0]!, ...all])) {
      if (round > 1 || failure !== undefined) await request.beforeRetry?.();
      await turn.take("hdfs", nameNodes);
      turn.signal?.throwIfAborted();
      try {
        return await askOnce(address, request, failedNodes, () => answering.set(nameNodes, address));
      } catch (error) {
        if (!(error instanceof HdfsError && transientKinds.test(error.kind))) throw error;
        turn.fail(error.status);
        failure ??= error;
      }
    }
    throw new Transient(failure, answering.has(nameNodes) ? roundsMax : unknownRoundsMax, failure?.askedMs);
  });
}

async function askOnce(
  address: string,
  request: HdfsRequest,
  failedNodes: Set<string>,
  onAnswer: () => void,
): Promise<Buffer | undefined> {
  const { method, key, query, body } = request;
  const path = key.split("/").map(encodeURIComponent).join("/");
  const search = new URLSearchParams({ ...query, "user.name": hdfsUser() });
  // Exclude the DataNodes that have failed. The NameNode takes minutes to declare one dead, and would
  // redirect to it again.
  const excluded = [...failedNodes].join();
  if (excluded !== "") search.set("excludedatanodes", excluded);
  let answer = await send(`http://${address}/webhdfs/v1/${path}?${search}`, method);
  onAnswer();
  // The NameNode redirects to the DataNode that stores the bytes.
  if (answer.status === 307) {
    const { location } = answer;
    answer = await send(location, method, body).catch((error: unknown) => {
      // Record the DataNode without its port, because the NameNode knows it by a different one.
      failedNodes.add(new URL(location).hostname);
      throw error;
    });
  } else if (answer.status >= 400 && excluded !== "") {
    // Retry without exclusions, because an excluded DataNode may be the only one with the block, and its
    // failure may have been transient.
    failedNodes.clear();
    return askOnce(address, request, failedNodes, onAnswer);
  }
  if (answer.status < 300) return answer.body;
  const error = refusalOf(answer, address);
  if (error.kind === "FileNotFoundException") return undefined;
  error.status = answer.status;
  error.askedMs = answer.askedMs;
  throw error;
}

interface Answer {
  readonly status: number;
  readonly location: string;
  readonly askedMs: number;
  readonly body: Buffer;
}

/**
 * Sends one HTTP request. It does not use `fetch`, which fails on the unrequested `100 Continue` that
 * DataNodes send.
 */
async function send(url: string, method: string, body?: Uint8Array): Promise<Answer> {
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      // Set the content type, because the HttpFS gateway refuses data of any other type.
      const headers =
        body === undefined
          ? {}
          : { "Content-Type": "application/octet-stream", "Content-Length": body.length };
      const sent = requestHttp(url, { method, headers, timeout: silenceMaxMs }, resolve);
      watchForSilence(sent, silenceMaxMs).on("error", reject).end(body);
    });
    const { statusCode: status = 0, headers } = response;
    return {
      status,
      location: headers.location ?? "",
      askedMs: askedPauseMs(headers),
      body: Buffer.concat(await response.toArray()),
    };
  } catch (error) {
    const { message, code } = error as NodeJS.ErrnoException;
    throw new HdfsError(
      "unreachable",
      `HDFS cannot be reached at ${url.split("/")[2]} (${message || code})`,
      { cause: error },
    );
  }
}

function refusalOf({ status, body }: Answer, address: string): HdfsError {
  const kind = `HTTP ${status}`;
  if (status === 401)
    return new HdfsError(
      kind,
      `HDFS at ${address} requires a login such as Kerberos, which Fanfold does not support`,
    );
  try {
    const { exception, message } = JSON.parse(body.toString()).RemoteException as {
      exception: string;
      message: string | null;
    };
    const advice = message?.startsWith("Permission denied") ? "; HADOOP_USER_NAME sets the user" : "";
    return new HdfsError(exception, `HDFS says ${exception}: ${message?.split("\n")[0] ?? kind}${advice}`);
  } catch {
    return new HdfsError(
      kind,
      `${address} answers ${kind}; is it a NameNode's HTTP address, usually port 9870?`,
    );
  }
}
