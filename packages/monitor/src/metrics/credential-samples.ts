/** Metrics on the expiry of a daemon's token and certificates. */
import type { Sample } from "./metrics-text.js";

export interface Expiry {
  readonly credential: "token" | "certificate" | "authority";
  /** Milliseconds since 1970. */
  readonly expiresMs: number;
}

/** From this long before its expiry, a credential is reported in the log and the metrics. */
export const expiryWarningMs: number = 14 * 24 * 3_600_000;

export function credentialSamples(expiries: readonly Expiry[]): Sample[] {
  const expiring = expiries.filter(({ expiresMs }) => expiresMs - Date.now() <= expiryWarningMs);
  return [
    { name: "credentials_expiring", value: expiring.length },
    ...expiries.map(
      ({ credential, expiresMs }): Sample => ({
        name: "credential_expiry_seconds",
        labels: { credential },
        value: Math.floor((expiresMs - Date.now()) / 1_000),
      }),
    ),
  ];
}
