/** Asks the HTTP services beside the brokers: a schema registry, and the issuer of tokens. */
import { setTimeout } from "node:timers/promises";
import { backoffMs } from "@fanfold/job";

const [triesMax, timeoutMs] = [4, 10_000];
const backoff = { firstMs: 250, maxMs: 2_000 };

export interface WebAnswer {
  readonly status: number;
  /** Empty unless the answer is a JSON object. */
  readonly body: Readonly<Record<string, unknown>>;
}

/** Repeats the request after transient errors. @throws `Error` that says what was tried, and names no login */
export async function webRequest(url: string, request: RequestInit): Promise<WebAnswer> {
  for (let tries = 1; ; tries += 1) {
    let reason: string;
    try {
      const response = await fetch(url, { ...request, signal: AbortSignal.timeout(timeoutMs) });
      const [{ status }, text] = [response, await response.text()];
      if (status < 500 && status !== 408 && status !== 429) return { status, body: objectIn(text) };
      reason = `status ${status}`;
    } catch (error) {
      // The outer message may quote a header.
      const { name, cause } = error as Error & { cause?: NodeJS.ErrnoException };
      reason = cause?.code ?? cause?.message ?? name;
    }
    if (tries === triesMax) throw new Error(`has failed ${tries} times, last with ${reason}`);
    await setTimeout(backoffMs(backoff, tries - 1));
  }
}

function objectIn(text: string): WebAnswer["body"] {
  try {
    return { ...JSON.parse(text) };
  } catch {
    return {};
  }
}

export function basicLogin(username: string, password: string): string {
  return `Basic ${Buffer.from(`${username}:${password}`).toString("base64")}`;
}

/** Whether this is a URL of HTTP that can be shown in an error. */
export function isPlainUrl(text: string): boolean {
  const url = URL.parse(text);
  return url !== null && /^https?:$/.test(url.protocol) && url.username + url.password + url.search === "";
}
