/** Sends HTTP requests to any coordinator that answers. */
import { request as httpRequest } from "node:http";
import { request as httpsRequest } from "node:https";
import { text } from "node:stream/consumers";
import { type ErrorReport, FanfoldError } from "@fanfold/job";
import { AddressBook } from "@fanfold/transport";
import { type ClusterOptions, targetOf } from "./target.js";
import { tlsIdentityOf } from "./tls-options.js";

const answerTimeoutMs = 15_000;

interface How {
  readonly method: "GET" | "POST";
  readonly timeoutMs: number;
}

interface Answer {
  readonly status: number;
  readonly body: unknown;
}

/** @throws the coordinator's refusal, `NO_COORDINATOR` */
export function httpGet<T>(options: ClusterOptions, path: string): Promise<T> {
  return askAny(options, path, { method: "GET", timeoutMs: answerTimeoutMs });
}

/** The request must be safe to repeat: another coordinator gets it if one fails. @throws the same errors as `httpGet` */
export function httpPost<T>(options: ClusterOptions, path: string, timeoutMs: number): Promise<T> {
  return askAny(options, path, { method: "POST", timeoutMs });
}

async function askAny<T>(options: ClusterOptions, path: string, how: How): Promise<T> {
  const reasons: string[] = [];
  const { coordinators, surroundings } = targetOf(options);
  for (const url of new AddressBook(coordinators, surroundings?.members).urls) {
    let answer: Answer;
    try {
      answer = await ask(`${url.replace(/^ws/, "http").replace(/\/+$/, "")}${path}`, options, how);
    } catch (error) {
      reasons.push(`${url}: ${(error as Error).message}.`);
      continue;
    }
    if (answer.status === 200) return answer.body as T;
    throw FanfoldError.fromReport((answer.body as { error: ErrorReport }).error);
  }
  throw new FanfoldError("NO_COORDINATOR", `No coordinator can be reached. ${reasons.join(" ")}`);
}

function ask(url: string, options: ClusterOptions, { method, timeoutMs }: How): Promise<Answer> {
  const { token } = targetOf(options);
  const { ca, cert, key } = tlsIdentityOf(options) ?? {};
  const request = url.startsWith("https:") ? httpsRequest : httpRequest;
  return new Promise((resolve, reject) => {
    const asked = request(url, {
      method,
      headers: token === "" ? {} : { authorization: `Bearer ${token}` },
      signal: AbortSignal.timeout(timeoutMs),
      agent: false,
      ...(ca === undefined ? {} : { ca }),
      ...(cert === undefined || key === undefined ? {} : { cert, key }),
    });
    asked.once("error", reject);
    asked.once("response", (response) => {
      text(response).then(
        (body) => resolve({ status: response.statusCode ?? 0, body: JSON.parse(body) }),
        reject,
      );
    });
    asked.end();
  });
}
