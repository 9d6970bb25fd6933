/**
 * Tokens for one role and a limited time: JSON Web Tokens (RFC 7519) with Ed25519 signatures (RFC 8037). The key is
 * derived from the cluster's secret. Workers have only the public key, so they can check tokens but not create them.
 * Checks are synchronous, unlike those of `jose`, so that a listener can refuse a socket at once.
 */
import {
  createPrivateKey,
  createPublicKey,
  hkdfSync,
  type KeyObject,
  randomUUID,
  sign,
  verify,
} from "node:crypto";
import { FanfoldError } from "@fanfold/job";
import { type GrantedRole, isGrantedRole } from "./roles.js";
import { isSameToken } from "./token.js";

export interface TokenClaims {
  readonly role: GrantedRole;
  /** The holder's name, for logs. */
  readonly name: string | undefined;
  /** The only job whose map outputs the token gives access to; `undefined` for all jobs. */
  readonly job: string | undefined;
  /** The id of the key to which the token was issued. Revoking that id also revokes the token. */
  readonly grant?: string | undefined;
  readonly issuedMs: number;
  readonly expiresMs: number;
  /** The unique id of this token. */
  readonly id: string;
}

export interface TokenRequest {
  readonly role: GrantedRole;
  readonly ttlMs: number;
  readonly name?: string;
  /** For the role `segments`: restricts the token to this job. */
  readonly job?: string;
  readonly grant?: string | undefined;
  readonly nowMs: number;
}

/** The longest time a token can be valid. */
export const tokenTtlMaxMs: number = 366 * 24 * 3_600_000;
/** The tolerated difference between the clocks of two hosts. */
export const clockSkewMs = 60_000;
/** The longest accepted token. Fanfold's own have about 300 characters. */
const tokenCharsMax = 2_048;
const headerText: string = encode({ alg: "EdDSA", typ: "JWT" });
/** The bytes before an Ed25519 key in PKCS #8 (RFC 8410, section 7). */
const privatePrefix: Buffer = Buffer.from("302e020100300506032b657004220420", "hex");

/** Creates tokens that can be checked with the public key. */
export class TokenSigner {
  readonly #key: KeyObject;
  /** 32 bytes as base64url. */
  readonly publicKey: string;

  constructor(secret: string) {
    const pair = keysOf(secret);
    this.#key = pair.key;
    this.publicKey = pair.publicKey;
  }

  /** Creates a token. @throws `USAGE` for a time that is not from 1 s to 366 days */
  create({ role, ttlMs, name, job, grant, nowMs }: TokenRequest): string {
    if (!(ttlMs >= 1_000 && ttlMs <= tokenTtlMaxMs)) {
      throw new FanfoldError("USAGE", "A token must be valid for 1 second to 366 days.");
    }
    const iat = Math.floor(nowMs / 1_000);
    const exp = Math.floor((nowMs + ttlMs) / 1_000);
    const narrow = { ...(name === undefined ? {} : { sub: name }), ...(job === undefined ? {} : { job }) };
    const claims = { iss: "fanfold", role, ...narrow, grant, iat, exp };
    const signed = `${headerText}.${encode({ ...claims, jti: randomUUID() })}`;
    return `${signed}.${sign(null, Buffer.from(signed), this.#key).toString("base64url")}`;
  }
}

interface SigningKeys {
  readonly secret: string;
  readonly key: KeyObject;
  readonly publicKey: string;
}

/**
 * A cache of the latest keys. A process has one secret but may have many nodes, each with its own
 * authenticator.
 */
let lastKeys: SigningKeys | undefined;

function keysOf(secret: string): SigningKeys {
  if (lastKeys?.secret === secret) return lastKeys;
  const seed = Buffer.from(hkdfSync("sha256", secret, "", "fanfold token key 1", 32));
  const key = createPrivateKey({ key: Buffer.concat([privatePrefix, seed]), format: "der", type: "pkcs8" });
  const publicKey = createPublicKey(key).export({ format: "jwk" }).x!;
  lastKeys = { secret, key, publicKey };
  return lastKeys;
}

/** Returns whether a text has the form of a signed token; a cluster's secret does not. */
export function looksSigned(token: string): boolean {
  return /^[\w-]+\.[\w-]+\.[\w-]+$/.test(token);
}

/**
 * Returns the content of a token without checking its signature, for its holder. @throws `UNAUTHORIZED` if it is not
 * a token
 */
export function readToken(token: string): TokenClaims {
  const [header, payload] = token.length > tokenCharsMax ? [] : token.split(".");
  const claims = header === undefined ? undefined : decode(payload ?? "");
  const { role, sub, job, grant, iat, exp, jti, iss } = claims ?? {};
  const isSound =
    iss === "fanfold" &&
    isGrantedRole(role) &&
    Number.isSafeInteger(iat) &&
    // A holder of the secret may create tokens with other tools. Those without an expiry are refused.
    Number.isSafeInteger(exp) &&
    typeof jti === "string" &&
    isNameOrNone(sub) &&
    isNameOrNone(grant) &&
    isNameOrNone(job);
  if (!isSound) throw new FanfoldError("UNAUTHORIZED", "This is not a signed Fanfold token.");
  return {
    role,
    name: sub,
    job,
    grant,
    issuedMs: Number(iat) * 1_000,
    expiresMs: Number(exp) * 1_000,
    id: jti,
  };
}

function isNameOrNone(claim: unknown): claim is string | undefined {
  return claim === undefined || (typeof claim === "string" && claim.length <= 100);
}

/**
 * Returns the claims of a valid token, `undefined` for any other text. Never throws. Leaders make the tokens for map outputs, so those
 * expire by the leader's clock, and may have been issued at any time.
 */
export function verifyToken(
  token: string,
  publicKey: KeyObject,
  nowMs: number,
  leaderAheadMs = 0,
): TokenClaims | undefined {
  if (!isSignedBy(token, publicKey)) return undefined;
  try {
    const claims = readToken(token);
    if (claims.role === "segments") {
      const expiresMs = claims.expiresMs - leaderAheadMs;
      return nowMs < expiresMs ? { ...claims, expiresMs } : undefined;
    }
    const holds = claims.issuedMs <= nowMs + clockSkewMs && nowMs < claims.expiresMs;
    return holds ? claims : undefined;
  } catch {
    return undefined;
  }
}

/** Every reduce task shows its job's token to every worker, so the latest valid signature is not verified again. */
let lastSigned: { readonly token: string; readonly publicKey: KeyObject } | undefined;

function isSignedBy(token: string, publicKey: KeyObject): boolean {
  const parts = token.length > tokenCharsMax ? [] : token.split(".");
  const [header, payload, signature] = parts;
  // Any other header would name another algorithm.
  if (parts.length !== 3 || header !== headerText || payload === undefined) return false;
  if (lastSigned?.publicKey === publicKey && isSameToken(token, lastSigned.token)) return true;
  const bytes = Buffer.from(signature ?? "", "base64url");
  if (!verify(null, Buffer.from(`${header}.${payload}`), publicKey, bytes)) return false;
  lastSigned = { token, publicKey };
  return true;
}

let lastPublicKey: { readonly text: string; readonly key: KeyObject } | undefined;

/** @throws `UNAUTHORIZED` if the text is not a key */
export function publicKeyOf(text: string): KeyObject {
  if (lastPublicKey?.text !== text) lastPublicKey = { text, key: importedKey(text) };
  return lastPublicKey.key;
}

function importedKey(text: string): KeyObject {
  const bytes = Buffer.from(text, "base64url");
  if (bytes.length !== 32) throw new FanfoldError("UNAUTHORIZED", "The token signing key is invalid.");
  return createPublicKey({
    key: { kty: "OKP", crv: "Ed25519", x: bytes.toString("base64url") },
    format: "jwk",
  });
}

function encode(value: object): string {
  return Buffer.from(JSON.stringify(value)).toString("base64url");
}

function decode(part: string): Readonly<Record<string, unknown>> | undefined {
  try {
    const value: unknown = JSON.parse(Buffer.from(part, "base64url").toString("utf8"));
    return typeof value === "object" && value !== null ? (value as Record<string, unknown>) : undefined;
  } catch {
    return undefined;
  }
}
