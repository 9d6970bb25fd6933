/** Tells which errors of the client may pass, and words them for the user. */
import { FanfoldError } from "@fanfold/job";
import type { BrokerSettings } from "./broker-settings.js";

interface ClientError extends Error {
  readonly code?: string;
  readonly apiId?: string;
  readonly canRetry?: boolean;
  readonly errors?: readonly ClientError[];
}

/** Returns an error with its parts and causes, outermost first. */
function partsOf(error: unknown): readonly ClientError[] {
  if (typeof error !== "object" || error === null) return [];
  const { errors = [], cause } = error as ClientError;
  return [error as ClientError, ...[...errors, cause].flatMap(partsOf)];
}

/** Whether a broker has answered with this error of the protocol. */
export function isAnswer(error: unknown, id: string): boolean {
  return partsOf(error).some(({ apiId }) => apiId === id);
}

const certificateCodes = /CERT|^ERR_(?:TLS|SSL|OSSL)_|^UNABLE_TO_/;

/** The client also blames the login if the connection breaks meanwhile. */
function isLoginRefused(parts: readonly ClientError[]): boolean {
  return (
    parts.some(({ code }) => code === "PLT_KFK_AUTHENTICATION") && parts.at(-1)!.code !== "PLT_KFK_NETWORK"
  );
}

/** Whether another try may succeed, as after a change of leader. */
export function isTransient(error: unknown): boolean {
  const parts = partsOf(error);
  return (
    !(error instanceof FanfoldError) &&
    !isLoginRefused(parts) &&
    parts.every(
      ({ code = "", apiId, canRetry }) => !certificateCodes.test(code) && (apiId === undefined || canRetry),
    )
  );
}

export function brokerError(
  cause: unknown,
  topic: string,
  { prefix, tls, sasl }: BrokerSettings,
): FanfoldError {
  const parts = partsOf(cause);
  // The client wraps the errors of the function that gets a token.
  const own = parts.find((part) => part instanceof FanfoldError);
  if (own !== undefined) return own;
  const has = (pattern: RegExp): boolean =>
    parts.some(({ code = "", message }) => pattern.test(`${code} ${message}`));
  const reasons = new Set(
    parts.flatMap(({ errors, message }) => (errors ? [] : message.replace(/[.\s]+$/, ""))),
  );
  const advice = (): string => {
    if (isLoginRefused(parts) && sasl?.mechanism === "OAUTHBEARER")
      return `Check that the brokers take OAUTHBEARER and trust the token's issuer, and ${prefix}_OAUTH_SCOPE and ${prefix}_OAUTH_EXTENSIONS.`;
    if (isLoginRefused(parts))
      return `Check ${prefix}_USERNAME, ${prefix}_PASSWORD and ${prefix}_SASL_MECHANISM, which is ${sasl?.mechanism}.`;
    if (isAnswer(cause, "TOPIC_AUTHORIZATION_FAILED"))
      return "The user needs the rights to describe and read it.";
    if (parts.some(({ code = "" }) => certificateCodes.test(code)))
      return `Check ${prefix}_TLS_CA, and ${prefix}_TLS_CERT and ${prefix}_TLS_KEY if the brokers ask for a certificate.`;
    if (!has(/closed|ECONNRESET|TLS/)) return `Check that the brokers run, and ${prefix}_BROKERS.`;
    const [withTls, login] = [
      tls ? "uses TLS" : `needs ${prefix}_TLS=true`,
      `needs a login in ${prefix}_USERNAME`,
    ];
    return `Check whether that port ${withTls}${sasl ? "" : ` or ${login}`}.`;
  };
  const message = `The Kafka topic ${topic} cannot be read: ${[...reasons].join(": ")}. ${advice()}`;
  return new FanfoldError("INPUT_UNREADABLE", message, {
    details: isTransient(cause) ? {} : { retry: "never" },
  });
}
