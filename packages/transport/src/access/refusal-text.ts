/** Explains why a listener has refused a token. The refusal says only the listener's time, which tells a stranger nothing. */
import { clockSkewMs, looksSigned, readToken, type TokenClaims } from "./signed-token.js";

/** Clocks that differ by this much are reported. Tokens are refused from a difference of a minute. */
export const clockSkewToldMs = 5_000;

/** Returns, for example, `90 s ahead of`. */
export function clockSkewText(skewMs: number): string {
  return `${Math.round(Math.abs(skewMs) / 1_000)} s ${skewMs > 0 ? "ahead of" : "behind"}`;
}

/**
 * Returns the likely reason why a listener has refused this token. `theirMs` is the listener's time, or `NaN`
 * if it has not sent it.
 */
export function tokenRefusalText(token: string, theirMs: number, ownMs: number): string {
  const claims = claimsOf(token);
  if (claims === undefined || Number.isNaN(theirMs)) return "it is wrong, or has expired";
  const isSkewed = Math.abs(theirMs - ownMs) >= clockSkewToldMs;
  const skew = isSkewed ? `; the clock there is ${clockSkewText(theirMs - ownMs)} this machine's` : "";
  // The header has whole seconds, as tokens do.
  if (theirMs >= claims.expiresMs) return `it expired at ${new Date(claims.expiresMs).toISOString()}${skew}`;
  if (claims.issuedMs <= theirMs + clockSkewMs)
    return "it was revoked, or was signed by another cluster or with an earlier secret";
  const early = clockSkewText(theirMs - claims.issuedMs);
  return `it is not valid yet: the clock there is ${early} the time at which the token was created. Synchronise the clocks`;
}

function claimsOf(token: string): TokenClaims | undefined {
  try {
    return looksSigned(token) ? readToken(token) : undefined;
  } catch {
    return undefined;
  }
}
