/** Asks coordinators for certificates and tokens, by HTTPS. Nothing is sent before the server has proved to be a coordinator of the cluster. */
import { X509Certificate } from "node:crypto";
import { request } from "node:https";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { connect, type DetailedPeerCertificate } from "node:tls";
import { type ErrorReport, FanfoldError } from "@fanfold/job";
import { hostOfUrl, type TlsIdentity } from "@fanfold/transport";
import { fingerprintOf } from "./invitation-text.js";

const answerTimeoutMs = 10_000;
const retryPauseMs = 200;
const chainMax = 8;

/** Returns the PEM of the root with this fingerprint, from the server's chain. @throws `INVITATION_REFUSED`, `NO_COORDINATOR` */
export async function fetchAuthority(url: string, fingerprint: string): Promise<string> {
  let shown = await new Promise<DetailedPeerCertificate | undefined>((resolve, reject) => {
    // Skipping verification is safe here: nothing is sent on this connection, and the root certificate is checked
    // against the fingerprint.
    const socket = connect({ host: hostOfUrl(url), port: portOf(url), rejectUnauthorized: false }, () => {
      resolve(socket.getPeerCertificate(true));
      socket.destroy();
    });
    socket.setTimeout(answerTimeoutMs, () => socket.destroy(new Error("it does not answer")));
    socket.once("error", (cause: NodeJS.ErrnoException) => {
      const why = cause.code?.startsWith("ERR_SSL") === true ? "it does not use TLS" : cause.message;
      reject(new FanfoldError("NO_COORDINATOR", `Cannot reach a coordinator at ${url}: ${why}.`, { cause }));
    });
  });
  for (let depth = 0; depth < chainMax && shown?.raw !== undefined; depth += 1) {
    if (fingerprintOf(shown.raw) === fingerprint) return new X509Certificate(shown.raw).toString();
    shown = shown.issuerCertificate;
  }
  throw new FanfoldError(
    "INVITATION_REFUSED",
    `The server at ${url} uses a different certificate authority than the one in the invitation, so the invitation was not sent. Check the address.`,
  );
}

export interface EnrolmentRequest {
  readonly urls: readonly string[];
  readonly path: string;
  readonly body: object;
  readonly tls: TlsIdentity;
  /** How long to keep retrying while no coordinator answers or leads. */
  readonly patienceMs: number;
}

/**
 * Asks each coordinator in turn, including those that the replies name.
 * @throws the coordinator's refusal, `NO_COORDINATOR`, `NO_LEADER`
 */
export async function askCoordinators<T>(enrolment: EnrolmentRequest): Promise<T> {
  const urls = new Set(enrolment.urls);
  const reasons = new Map<string, string>();
  const endMs = performance.now() + enrolment.patienceMs;
  let code: "NO_COORDINATOR" | "NO_LEADER" = "NO_COORDINATOR";
  for (;;) {
    for (const url of urls) {
      const answer = await post(url, enrolment).catch((error: Error) => {
        if (error instanceof FanfoldError) throw error;
        reasons.set(url, error.message);
      });
      if (answer === undefined) continue;
      if (answer.error === undefined) return answer as T;
      if (answer.error.code !== "NOT_LEADER") throw FanfoldError.fromReport(answer.error);
      code = "NO_LEADER";
      reasons.set(url, "it is not the leader");
      for (const member of answer.members ?? []) urls.add(member);
    }
    const why = [...reasons].map(([url, reason]) => `${url}: ${reason}.`).join(" ");
    if (performance.now() >= endMs) throw new FanfoldError(code, `No coordinator answered. ${why}`);
    await sleep(retryPauseMs);
  }
}

function post(
  url: string,
  { path, body, tls, patienceMs }: EnrolmentRequest,
): Promise<{ readonly error?: ErrorReport; readonly members?: readonly string[] }> {
  return new Promise((resolve, reject) => {
    const asked = request({
      ...tls,
      host: hostOfUrl(url),
      port: portOf(url),
      path,
      method: "POST",
      agent: false,
      signal: AbortSignal.timeout(patienceMs === 0 ? answerTimeoutMs / 5 : answerTimeoutMs),
      // Check the role, because workers have certificates from the same authority and must not receive an
      // invitation.
      checkServerIdentity: (_host, { subject }) =>
        subject?.OU === "coordinator"
          ? undefined
          : new FanfoldError(
              "UNAUTHORIZED",
              `The server at ${url} is not a coordinator, so nothing was sent.`,
            ),
    });
    asked.on("error", reject);
    asked.once("response", (response) => text(response).then(JSON.parse).then(resolve, reject));
    asked.end(JSON.stringify(body));
  });
}

function portOf(url: string): number {
  return Number(new URL(url).port || 443);
}
