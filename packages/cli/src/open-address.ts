/** Keeps daemons off the network unless they are secured, because they run code that clients send them. */
import { FanfoldError } from "@fanfold/job";
import { isLoopback } from "@fanfold/transport";

export interface Protections {
  /**
   * Whether the user has specified a token. The default token, which is local to this user and machine, does
   * not count.
   */
  readonly hasToken: boolean;
  /** Whether a certificate and its key are given. */
  readonly hasTls: boolean;
  readonly isInsecure: boolean;
}

/**
 * Rejects an address that other machines can reach, unless both a token and TLS are configured. If
 * `--insecure` overrides this, it returns a warning to log at every start.
 *
 * @throws `USAGE`
 */
export function checkAddress(host: string, protections: Protections): string | undefined {
  if (isLoopback(host)) return undefined;
  const missing = [
    ...(protections.hasToken ? [] : ["a token of your own (--token-file or FANFOLD_TOKEN)"]),
    ...(protections.hasTls ? [] : ["TLS (--tls-cert, --tls-key, --tls-ca; see fanfold certs create)"]),
  ];
  if (missing.length === 0) return undefined;
  const danger = `${host} can be reached from other machines, and anyone who connects can run code here`;
  if (protections.isInsecure) {
    return `INSECURE: ${danger}. There is no ${protections.hasTls ? "token: anybody can connect" : "encryption: anybody on the network can read and forge everything"}.`;
  }
  throw new FanfoldError(
    "USAGE",
    `${danger}. It needs ${missing.join(" and ")}. To run without that protection, use --insecure.`,
  );
}
