/**
 * `fanfold certs create`: creates a private certificate authority and certificates signed by it, without any
 * other program.
 */
import { createPublicKey } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { FanfoldError } from "@fanfold/job";
import { createToken } from "@fanfold/transport";
import {
  type Authority,
  checkHost,
  createAuthority,
  createCertificate,
  createKey,
  loopbackHosts,
} from "../connection/certificates.js";
import { printJson } from "../display/json-answer.js";

export interface CertsOptions {
  readonly dir: string;
  readonly host: readonly string[];
  readonly role: string;
  /** In milliseconds. */
  readonly ttl: number;
  readonly force: boolean;
  /** Leaves existing certificates unchanged. */
  readonly keep: boolean;
  /** Also creates a cluster secret if there is none. */
  readonly secret: boolean;
  readonly json: boolean;
}

const namePattern = /^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/;

/** @throws `OUTPUT_EXISTS`, `USAGE` */
export async function createCertificates(names: readonly string[], options: CertsOptions): Promise<void> {
  const bad = names.find((name) => !namePattern.test(name) || name === "ca");
  if (bad !== undefined) {
    throw new FanfoldError(
      "USAGE",
      `${JSON.stringify(bad)} is not a valid certificate name: use letters, digits, '.', '_' and '-'.`,
    );
  }
  for (const host of options.host) checkHost(host);
  mkdirSync(options.dir, { recursive: true, mode: 0o700 });
  const isThere = (name: string): boolean => existsSync(join(options.dir, `${name}.pem`));
  const isHolder = (name: string): boolean =>
    name === "ca" || names.includes(name) || (isThere(name) && isThere(`${name}-key`));
  const shared = names
    .flatMap((name) => [name, `${name}-key`])
    .find((stem) => stem.endsWith("-key") && isHolder(stem) && isHolder(stem.slice(0, -"-key".length)));
  if (shared !== undefined)
    throw new FanfoldError(
      "USAGE",
      `${shared}.pem would be both a certificate and a private key; choose another name.`,
    );
  const wanted = options.keep ? names.filter((name) => !isThere(name)) : names;
  const taken = wanted
    .flatMap((name) => [name, `${name}-key`].find(isThere) ?? [])
    .map((stem) => join(options.dir, `${stem}.pem`));
  if (taken.length > 0 && !options.force) {
    throw new FanfoldError("OUTPUT_EXISTS", `${taken.join(", ")} already exists; use --force to replace it.`);
  }
  const authority = await authorityIn(options.dir);
  const made: { name: string; cert: string; key: string }[] = [];
  for (const name of wanted) made.push({ name, ...(await createOne(name, authority, options)) });
  const ca = join(options.dir, "ca.pem");
  const secret = join(options.dir, "secret");
  if (options.secret && !existsSync(secret)) writeFileSync(secret, `${createToken()}\n`, { mode: 0o600 });
  if (options.json) printJson({ ca, certificates: made });
  else {
    for (const { cert, key } of made)
      process.stdout.write(`--tls-ca ${ca} --tls-cert ${cert} --tls-key ${key}\n`);
    process.stderr.write(
      `Keep ${join(options.dir, "ca-key.pem")} secret: anyone who has it can sign certificates for any role.\n`,
    );
  }
}

/** Returns the authority in the folder, creating one if there is none. */
async function authorityIn(dir: string): Promise<Authority> {
  const [certPath, keyPath] = [join(dir, "ca.pem"), join(dir, "ca-key.pem")];
  if (existsSync(certPath) && !existsSync(keyPath))
    throw new FanfoldError(
      "USAGE",
      `${keyPath} is missing; put it back to sign certificates with ${certPath}.`,
    );
  if (existsSync(certPath))
    return { cert: readFileSync(certPath, "utf8"), key: readFileSync(keyPath, "utf8") };
  if (existsSync(keyPath))
    throw new FanfoldError(
      "USAGE",
      `${certPath} is missing; put it back, or move ${keyPath} away to create a new authority.`,
    );
  const authority = await createAuthority(0);
  writeFileSync(keyPath, authority.key, { mode: 0o600 });
  writeFileSync(certPath, authority.cert);
  return authority;
}

async function createOne(
  name: string,
  authority: Authority,
  { dir, host, role, ttl }: CertsOptions,
): Promise<{ readonly cert: string; readonly key: string }> {
  const privateKey = createKey();
  const hosts = [...loopbackHosts, name, ...host];
  const holder = { name, role, hosts, publicKey: createPublicKey(privateKey), ttlMs: ttl };
  const certificate = await createCertificate(holder, authority);
  const [cert, key] = [join(dir, `${name}.pem`), join(dir, `${name}-key.pem`)];
  writeFileSync(key, privateKey, { mode: 0o600 });
  writeFileSync(cert, certificate);
  return { cert, key };
}
