/**
 * Records a running daemon's address in its data folder, for `fanfold health`. The address cannot be guessed,
 * because the port may be random and the daemon may use TLS.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import type { TlsOptions } from "./tls-options.js";

export interface HealthAddress {
  readonly url: string;
  /** The file of the certificate authority that signed the daemon's certificate. */
  readonly tlsCa?: string;
}

const fileName = "health.json";

/**
 * Records the daemon's health URL in its data folder. `listenerUrl` is the address that the daemon listens
 * on.
 */
export function recordHealthAddress(dataDir: string, listenerUrl: string, { tlsCa }: TlsOptions): void {
  const url = new URL("/healthz", listenerUrl.replace(/^ws/, "http"));
  if (url.hostname === "0.0.0.0" || url.hostname === "[::]") url.hostname = "127.0.0.1";
  const address: HealthAddress = { url: url.href, ...(tlsCa !== undefined && { tlsCa: resolve(tlsCa) }) };
  try {
    writeFileSync(join(dataDir, fileName), `${JSON.stringify(address)}\n`);
  } catch {
    // Ignore a failed write. The daemon reports a full disk itself, and must start in order to do so.
  }
}

/** Returns `undefined` if no daemon has recorded an address there. */
export function healthAddressIn(dataDir: string): HealthAddress | undefined {
  try {
    const address = JSON.parse(readFileSync(join(dataDir, fileName), "utf8")) as HealthAddress;
    return typeof address.url === "string" ? address : undefined;
  } catch {
    return undefined;
  }
}
