/** Sends GET requests to web servers: with the user's headers, through redirects, and again after a transient failure. */
import { isUtf8 } from "node:buffer";
import { once } from "node:events";
import { type IncomingMessage, type OutgoingHttpHeaders, validateHeaderValue } from "node:http";
import { FanfoldError, withoutQuery } from "@fanfold/job";
import { osCodeOf } from "../os-error.js";
import { headersVariable } from "../places/object-place.js";
import { ObjectMissing, ObjectReplaced } from "../places/object-store.js";
import { openRequest } from "../requests/http-connections.js";
import { askedPauseMs, retried, Transient } from "../requests/retries.js";
import { proxiesOf } from "../requests/s3-settings.js";
import { isUntrusted } from "../requests/service-error.js";
import { currentVariables } from "../store-run.js";

const redirectsMax = 10;
const redirects: readonly number[] = [301, 302, 303, 307, 308];
const transientStatuses: readonly number[] = [408, 425, 429, 500, 502, 503, 504];
/** The retries of a request. They take about ten seconds in all, unless the server asks for longer pauses. */
const retries = { count: 6, firstMs: 75, maxMs: 30_000 } as const;

class TransientStatus extends Error {
  readonly waitMs: number;
  readonly status: number;

  constructor({ statusCode, statusMessage, headers }: IncomingMessage) {
    super(`the server answered ${statusCode} ${statusMessage}`);
    this.status = statusCode ?? 0;
    this.waitMs = askedPauseMs(headers);
  }
}

/**
 * Calls `take` with a response of status 200, 206 or 416 and the URL that gave it, and calls it again if the connection breaks while
 * it reads the body.
 *
 * @throws `ObjectMissing`, `INPUT_UNREADABLE`
 */
export async function get<T>(
  url: string,
  headers: OutgoingHttpHeaders,
  take: (answer: IncomingMessage, from: URL) => Promise<T>,
): Promise<T> {
  return retried(retries, "read", async (_, turn) => {
    await turn.take("web", url.split("/", 3).join("/"));
    let answer: IncomingMessage | undefined;
    try {
      const last = await followed(url, headers);
      // After the body, `take` may send another request, which needs a turn of its own.
      answer = last.answer.once("end", () => turn.end());
      return await take(answer, last.url);
    } catch (error) {
      if (error instanceof FanfoldError || error instanceof ObjectMissing || error instanceof ObjectReplaced)
        throw error;
      const { message } = error as Error;
      const code = osCodeOf(error) ?? "";
      if (isUntrusted(code))
        throw refusal(
          url,
          `its certificate is not trusted (${message}); set NODE_EXTRA_CA_CERTS to the authority to trust`,
        );
      const failure = new Error(message || code, { cause: error });
      if (code === "ENOTFOUND") throw failure;
      if (error instanceof TransientStatus) turn.fail(error.status);
      throw new Transient(failure, retries.count + 1, error instanceof TransientStatus ? error.waitMs : 0);
    } finally {
      if (answer?.readableEnded === false) answer.destroy();
    }
  });
}

async function followed(
  first: string,
  given: OutgoingHttpHeaders,
): Promise<{ answer: IncomingMessage; url: URL }> {
  let url = new URL(first);
  const proxies = proxiesOf(currentVariables());
  for (let count = 0; count <= redirectsMax; count += 1) {
    // Headers are looked up for each origin, so a redirect never forwards them to another one.
    const headers = {
      "user-agent": "fanfold",
      ...headersFor(url),
      host: url.host,
      "accept-encoding": "identity",
      ...given,
    };
    const sent = openRequest(
      url,
      { method: "GET", path: url.pathname + url.search, headers },
      proxies ? { proxies } : {},
    );
    // Ignore errors after the response has begun. They also end its body, and are reported there.
    sent.on("error", () => undefined).end();
    const [answer] = (await once(sent, "response")) as [IncomingMessage];
    // Status 203 is a 200 that has passed through a proxy.
    if (answer.statusCode === 203) answer.statusCode = 200;
    const { statusCode: status = 0, statusMessage } = answer;
    if (status === 200 || status === 206 || status === 416) return { answer, url };
    const location = locationOf(answer);
    answer.destroy();
    if (status === 404 || status === 410) throw new ObjectMissing(withoutQuery(first));
    if (transientStatuses.includes(status)) throw new TransientStatus(answer);
    if (!redirects.includes(status) || location === "" || !URL.canParse(location, url.href)) {
      const advice =
        status === 401 || status === 403
          ? `; if it needs a token, set ${headersVariable} on every worker`
          : "";
      throw refusal(first, `${url.host} answered ${status} ${statusMessage}${advice}`);
    }
    const next = new URL(location, url);
    if (next.protocol !== "https:" && next.protocol !== url.protocol)
      throw refusal(first, `it redirects from ${url.protocol} to ${next.protocol}, which is not followed`);
    url = next;
  }
  throw refusal(first, `it redirects more than ${redirectsMax} times`);
}

/** Node reads headers as Latin-1, but browsers and curl take the bytes of this one as UTF-8. */
function locationOf({ headers: { location = "" } }: IncomingMessage): string {
  const bytes = Buffer.from(location, "latin1");
  return isUtf8(bytes) ? bytes.toString() : location;
}

export function refusal(path: string, reason: string): FanfoldError {
  return new FanfoldError("INPUT_UNREADABLE", `cannot read ${path}: ${reason}`, {
    details: { path, retry: "never" },
  });
}

/**
 * Returns the headers that `HTTP_INPUT_HEADERS` gives for a URL's origin. Each line of that variable is an
 * origin and a header: `https://data.example.com Authorization: Bearer …`. @throws `USAGE`
 */
function headersFor({ origin }: URL): OutgoingHttpHeaders {
  const headers: OutgoingHttpHeaders = {};
  for (const [index, line] of (currentVariables()[headersVariable] ?? "").split("\n").entries()) {
    if (line.trim() === "") continue;
    const [, own = "", name = "", value = ""] =
      /^(https?:\/\/[^/\s]+)\/? +([\w-]+): *(.*)$/.exec(line.trim()) ?? [];
    try {
      validateHeaderValue(name, value);
      if (new URL(own).origin === origin) headers[name.toLowerCase()] = value;
    } catch {
      // The message leaves out the line, because it contains a secret.
      throw new FanfoldError(
        "USAGE",
        `Line ${index + 1} of ${headersVariable} must look like this: https://data.example.com Authorization: Bearer TOKEN`,
      );
    }
  }
  return headers;
}
