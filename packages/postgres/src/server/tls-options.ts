/** libpq's `sslmode` and certificate files as options of Node's TLS. */
import { existsSync, readFileSync } from "node:fs";
import { isIP } from "node:net";
import { homedir } from "node:os";
import { join } from "node:path";
import { type ConnectionOptions, checkServerIdentity, type SecureVersion } from "node:tls";
import { chosen, type Endpoint } from "./connection-settings.js";
import type { Keywords } from "./connection-string.js";
import { PostgresError } from "./server-options.js";

/** The values of `sslmode`. All are libpq's, except `no-verify`, which comes from node-postgres. */
const modes = ["prefer", "disable", "allow", "require", "verify-ca", "verify-full", "no-verify"] as const;
type Mode = (typeof modes)[number];

/** Returns the ways to connect, in the order to try them; `false` is without TLS. @throws `PostgresError` */
export function tlsAttempts(
  settings: Keywords,
  { host, address }: Endpoint,
): readonly (ConnectionOptions | false)[] {
  const mode = chosen({ sslmode: defaultMode(settings), ...settings }, "sslmode", modes);
  if (mode === "disable" || address.startsWith("/")) return [false];
  const options = { ...verification(settings, mode, host), ...clientOptions(settings) };
  if (mode === "prefer") return [options, false];
  return mode === "allow" ? [false, options] : [options];
}

function defaultMode({ sslrootcert, sslnegotiation }: Keywords): Mode {
  if (sslrootcert === "system") return "verify-full";
  return sslnegotiation === "direct" ? "require" : "prefer";
}

function verification(settings: Keywords, mode: Mode, host: string): ConnectionOptions {
  const isSystem = settings["sslrootcert"] === "system";
  const ca = isSystem || mode === "no-verify" ? undefined : fileOf(settings, "sslrootcert", "root.crt");
  const name = isIP(host) === 0 ? { servername: host } : {};
  if (ca === undefined && !isSystem && !mode.startsWith("verify-"))
    return { ...name, rejectUnauthorized: false };
  // Without a configured CA, always check the host name, because anybody can get a certificate from a public
  // authority.
  const checksName = mode === "verify-full" || ca === undefined;
  return {
    ...name,
    ca,
    crl: ca === undefined ? undefined : fileOf(settings, "sslcrl", "root.crl"),
    rejectUnauthorized: true,
    checkServerIdentity: (_, certificate) =>
      checksName ? checkServerIdentity(host, certificate) : undefined,
  };
}

function clientOptions(settings: Keywords): ConnectionOptions {
  const cert = fileOf(settings, "sslcert", "postgresql.crt");
  const { sslpassword, ssl_min_protocol_version: least, ssl_max_protocol_version: most } = settings;
  return {
    ...(cert === undefined
      ? {}
      : { cert, key: fileOf(settings, "sslkey", "postgresql.key"), passphrase: sslpassword }),
    ...(least === undefined ? {} : { minVersion: least as SecureVersion }),
    ...(most === undefined ? {} : { maxVersion: most as SecureVersion }),
  };
}

/** Reads the file that a setting names, or else the usual one if it exists. */
function fileOf(settings: Keywords, name: string, usual: string): Buffer | undefined {
  const path = settings[name] ?? join(homedir(), ".postgresql", usual);
  if (settings[name] === undefined && !existsSync(path)) return undefined;
  try {
    return readFileSync(path);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    throw new PostgresError(`${name} names the file ${path}, which cannot be read on this machine (${code})`);
  }
}
