/** `fanfold token create` and `fanfold token inspect`: tokens for one role and a limited time. */
import { readFileSync } from "node:fs";
import { text } from "node:stream/consumers";
import { FanfoldError } from "@fanfold/job";
import { enrolmentPaths } from "@fanfold/protocol";
import {
  Authenticator,
  type GrantedRole,
  looksSigned,
  readToken as readClaims,
  TokenSigner,
} from "@fanfold/transport";
import { tlsIdentityOf } from "../connection/tls-options.js";
import { durationText } from "../display/figures.js";
import { printJson } from "../display/json-answer.js";
import { terminalSafe } from "../display/terminal-safe.js";
import { hasChosenToken, readToken } from "../files/token-file.js";
import { knownCoordinators, loginFor, loginOptions } from "../joining/current-login.js";
import { askCoordinators } from "../joining/enrolment-client.js";
import type { IdentityFolder } from "../joining/identity-folder.js";

export interface TokenCreateOptions {
  readonly role: GrantedRole;
  /** In milliseconds. */
  readonly ttl: number;
  readonly name?: string;
  readonly tokenFile?: string;
  readonly json: boolean;
}

const namePattern = /^[A-Za-z0-9][A-Za-z0-9._-]{0,99}$/;

/** @throws `USAGE` if the cluster's secret is not available */
export async function createSignedToken(options: TokenCreateOptions): Promise<void> {
  const { role, json } = options;
  if (options.name !== undefined && !namePattern.test(options.name)) {
    throw new FanfoldError("USAGE", "--name must be 1 to 100 letters, digits, '.', '_' or '-'.");
  }
  const login = loginFor(options);
  const token =
    login === undefined || login.has("secret")
      ? signedToken(options, readToken(login?.path("secret") ?? options.tokenFile))
      : await tokenOfLogin(options, login);
  const { name, expiresMs } = readClaims(token);
  if (json) printJson({ token, role, name: name ?? null, expiresMs });
  else {
    process.stdout.write(`${token}\n`);
    process.stderr.write(
      `For ${role}${name === undefined ? "" : ` ${name}`}, until ${new Date(expiresMs).toISOString()}.\n`,
    );
  }
}

function signedToken({ role, ttl, name }: TokenCreateOptions, secret: string): string {
  if (looksSigned(secret)) {
    throw new FanfoldError("USAGE", "Creating a token requires the cluster's secret, but a token was given.");
  }
  const request = { role, ttlMs: ttl, nowMs: Date.now() };
  return new TokenSigner(secret).create(name === undefined ? request : { ...request, name });
}

/**
 * Asks a coordinator for a token in the name of the logged-in user. This is for users who do not have the
 * cluster's secret.
 */
async function tokenOfLogin({ role, ttl, name }: TokenCreateOptions, login: IdentityFolder): Promise<string> {
  if (name !== undefined && name !== login.identity?.name)
    throw new FanfoldError(
      "USAGE",
      `You are logged in as ${login.identity?.name}, and can create tokens only for that name.`,
    );
  const tls = tlsIdentityOf(await loginOptions({})) ?? {};
  const enrolment = {
    urls: knownCoordinators(login),
    path: enrolmentPaths.token,
    body: { role, ttlMs: ttl },
  };
  return (await askCoordinators<{ readonly token: string }>({ ...enrolment, tls, patienceMs: 0 })).token;
}

/** @throws `UNAUTHORIZED` if the text is not a token */
export async function inspectToken(
  file: string | undefined,
  options: { readonly tokenFile?: string; readonly json: boolean },
): Promise<void> {
  const token = (file === undefined ? await text(process.stdin) : readGiven(file)).trim();
  const claims = readClaims(token);
  const nowMs = Date.now();
  const authenticator = new Authenticator({ secret: readToken(options.tokenFile), nowMs: () => nowMs });
  const isValid = authenticator.signer !== undefined && authenticator.byToken(token) !== undefined;
  // The default secret belongs to this machine's own cluster, so it cannot verify the tokens of others.
  const unverified =
    authenticator.signer === undefined || !hasChosenToken(options.tokenFile)
      ? "not checked: --token-file must name the cluster's secret"
      : "signed by another cluster";
  const state = nowMs >= claims.expiresMs ? "expired" : isValid ? "valid" : unverified;
  if (options.json) {
    const { role, name, issuedMs, expiresMs, id } = claims;
    printJson({ role, name: name ?? null, issuedMs, expiresMs, id, state });
    return;
  }
  const left = claims.expiresMs - nowMs;
  const when = left > 0 ? `in ${durationText(left)}` : `${durationText(-left)} ago`;
  const lines = [
    `role     ${claims.role}`,
    `name     ${claims.name ?? "-"}`,
    `issued   ${new Date(claims.issuedMs).toISOString()}`,
    `expires  ${new Date(claims.expiresMs).toISOString()}, ${when}`,
    `state    ${state}`,
  ];
  process.stdout.write(`${terminalSafe(lines.join("\n"))}\n`);
}

function readGiven(file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch (cause) {
    throw new FanfoldError("USAGE", `${file} cannot be read: ${(cause as Error).message}.`, { cause });
  }
}
