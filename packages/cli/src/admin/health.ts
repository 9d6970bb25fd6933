/** `fanfold health`: checks that a daemon answers, for the health check of a container. */
import { request as httpRequest } from "node:http";
import { request as httpsRequest } from "node:https";
import { FanfoldError } from "@fanfold/job";
import { hostOfUrl, isLoopback } from "@fanfold/transport";
import { healthAddressIn } from "../connection/health-address.js";
import { type TlsOptions, tlsIdentityOf } from "../connection/tls-options.js";
import { printJson } from "../display/json-answer.js";
import { currentLogin, knownCoordinators } from "../joining/current-login.js";

/** The time limit of one check. Health checks run every few seconds, so a longer wait is useless. */
const timeoutMs = 2_500;
const defaultUrl = "http://127.0.0.1:7101/healthz";

/** @throws `NO_COORDINATOR` if nothing answers, or the daemon says that it is not ready */
export async function health(
  given: string | undefined,
  options: TlsOptions & { readonly dataDir?: string; readonly json: boolean },
): Promise<void> {
  const recorded = options.dataDir === undefined ? undefined : healthAddressIn(options.dataDir);
  const url = given ?? (process.env["FANFOLD_HEALTH_URL"] || recorded?.url || defaultUrl);
  if (!/^https?:\/\//.test(url))
    throw new FanfoldError("USAGE", `${url} is not an http:// or https:// address.`);
  const tlsCa = options.tlsCa ?? recorded?.tlsCa;
  const ca = tlsIdentityOf({ ...options, ...(tlsCa !== undefined && { tlsCa }) })?.ca;
  const status = await statusOf(url, ca ?? loginAuthorityFor(url));
  const isWell = status >= 200 && status < 300;
  if (options.json) printJson({ url, status, isWell });
  else process.stdout.write(isWell ? "ok\n" : `unhealthy: HTTP ${status}\n`);
  if (!isWell) throw new FanfoldError("NO_COORDINATOR", `${url} answered HTTP ${status}.`);
}

/** Returns the certificate authority of the user's login, if the address is this machine or one of that cluster's coordinators. */
function loginAuthorityFor(url: string): string | undefined {
  const login = url.startsWith("https:") && URL.canParse(url) ? currentLogin() : undefined;
  if (login === undefined) return undefined;
  const isOfCluster = knownCoordinators(login).some((each) => hostOfUrl(each) === hostOfUrl(url));
  return isOfCluster || isLoopback(hostOfUrl(url)) ? login.read("ca.pem") : undefined;
}

function statusOf(url: string, ca: string | undefined): Promise<number> {
  const ask = url.startsWith("https:") ? httpsRequest : httpRequest;
  return new Promise((resolve, reject) => {
    const options = {
      agent: false,
      signal: AbortSignal.timeout(timeoutMs),
      ...(ca === undefined ? {} : { ca }),
    };
    const asked = ask(url, options, (response) => {
      response.resume();
      resolve(response.statusCode ?? 0);
    });
    asked.once("error", (cause) => {
      reject(new FanfoldError("NO_COORDINATOR", `${url} does not answer: ${cause.message}.`, { cause }));
    });
    asked.end();
  });
}
