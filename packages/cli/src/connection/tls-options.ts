/** Reads the TLS options of a command: its own certificate, and the authority that it trusts. */
import { readFileSync } from "node:fs";
import { FanfoldError } from "@fanfold/job";
import { type Surroundings, securedBy, systemSurroundings, type TlsIdentity } from "@fanfold/transport";

/** Paths of PEM files. */
export interface TlsOptions {
  readonly tlsCa?: string;
  readonly tlsCert?: string;
  readonly tlsKey?: string;
}

/**
 * Returns `undefined` without TLS options. @throws `USAGE` if a file cannot be read, or only half of a pair is given
 */
export function tlsIdentityOf({ tlsCa, tlsCert, tlsKey }: TlsOptions): TlsIdentity | undefined {
  if (tlsCa === undefined && tlsCert === undefined && tlsKey === undefined) return undefined;
  if ((tlsCert === undefined) !== (tlsKey === undefined)) {
    throw new FanfoldError("USAGE", "--tls-cert and --tls-key must be used together.");
  }
  return {
    ...(tlsCa === undefined ? {} : { ca: readPem(tlsCa, "--tls-ca") }),
    ...(tlsCert === undefined ? {} : { cert: readPem(tlsCert, "--tls-cert") }),
    ...(tlsKey === undefined ? {} : { key: readPem(tlsKey, "--tls-key") }),
  };
}

function readPem(path: string, option: string): string {
  try {
    const text = readFileSync(path, "utf8");
    if (text.includes("-----BEGIN ")) return text;
  } catch (cause) {
    throw new FanfoldError("USAGE", `${option}: ${path} cannot be read: ${(cause as Error).message}.`, {
      cause,
    });
  }
  throw new FanfoldError("USAGE", `${option}: ${path} is not a PEM file.`);
}

export function surroundingsOf(tls: TlsIdentity | undefined): Surroundings {
  return tls === undefined ? systemSurroundings : securedBy(tls, systemSurroundings);
}

/** Returns `ws://h:1` as `wss://h:1` if links are encrypted. */
export function schemed(url: string, isEncrypted: boolean): string {
  return isEncrypted ? url.replace(/^ws:/, "wss:").replace(/^http:/, "https:") : url;
}
