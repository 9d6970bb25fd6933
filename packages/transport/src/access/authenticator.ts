/**
 * Identifies peers by the cluster's secret, a signed token, or a certificate of the cluster's authority. `roles.ts`
 * decides what they may do.
 */
import { createHash, type KeyObject } from "node:crypto";
import type { IncomingMessage } from "node:http";
import { TLSSocket } from "node:tls";
import { isGrantedRole, type Peer } from "./roles.js";
import { looksSigned, publicKeyOf, type TokenClaims, TokenSigner, verifyToken } from "./signed-token.js";
import { createToken, isSameToken } from "./token.js";

export interface AuthenticatorOptions {
  /**
   * The cluster's secret. If the process has only a signed token, or nothing, it must learn the key from a
   * coordinator.
   */
  readonly secret: string;
  nowMs(): number;
}

/** Requests without a token are compared with this, so that they take as long as those with a wrong one. */
const unguessable: string = createToken();

/** After a change of the secret, running tasks may still fetch map outputs with their tokens for this long. */
const formerKeyMs = 600_000;

export class Authenticator {
  readonly #options: AuthenticatorOptions;
  readonly #listeners = new Set<() => void>();
  #secret = unguessable;
  #revoked: ReadonlySet<string> = new Set();
  #leaderAheadMs = 0;
  #signer: TokenSigner | undefined;
  #key: KeyObject | undefined;
  #formerKey: { readonly key: KeyObject; readonly untilMs: number } | undefined;

  constructor(options: AuthenticatorOptions) {
    this.#options = options;
    this.renewSecret(options.secret);
  }

  /** Takes a new secret of the cluster. The old one and its tokens are refused from now on. */
  renewSecret(secret: string): void {
    // A process with a token for one role does not have the secret, and must be told the key.
    if (secret === "" || looksSigned(secret)) return;
    this.#secret = secret;
    this.#signer = new TokenSigner(secret);
    this.learnKey(this.#signer.publicKey);
  }

  /** Calls `listener` when a credential that was accepted may no longer be. Returns the function that stops it. */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** The ids of revoked keys (*grants*), whose certificates and tokens are refused. */
  get revoked(): readonly string[] {
    return [...this.#revoked];
  }

  /** Replaces the revoked grants, and returns whether there is a new one. */
  revoke(grants: readonly string[]): boolean {
    const hasNew = grants.some((grant) => !this.#revoked.has(grant));
    this.#revoked = new Set(grants);
    if (hasNew) for (const listener of this.#listeners) listener();
    return hasNew;
  }

  /** Creates tokens; `undefined` if the secret is not known. */
  get signer(): TokenSigner | undefined {
    return this.#signer;
  }

  /**
   * Sets the key for checking tokens. It must come from a peer that has proved to be a coordinator. @throws
   * `UNAUTHORIZED`
   */
  learnKey(publicKey: string): void {
    const before = this.#key;
    this.#key = publicKeyOf(publicKey);
    if (before === undefined || before.equals(this.#key)) return;
    this.#formerKey = { key: before, untilMs: this.#options.nowMs() + formerKeyMs };
    for (const listener of this.#listeners) listener();
  }

  /** Notes the leader's time of day, by which the tokens for map outputs expire. */
  learnLeaderTime(clockMs: number): void {
    this.#leaderAheadMs = clockMs - this.#options.nowMs();
  }

  /**
   * Returns who sent the request; `undefined` if it proves nothing. `secret`: the route's own secret, if it has one.
   */
  identify(request: Pick<IncomingMessage, "headers" | "socket">, secret?: string): Peer | undefined {
    const shown = bearerOf(request.headers);
    if (shown !== undefined) return this.byToken(shown, secret);
    const peer = certificatePeer(request.socket);
    return this.#revoked.has(peer?.grant ?? "") ? undefined : peer;
  }

  /** Returns the holder of a token; `undefined` if the token is wrong or expired. */
  byToken(shown: string, secret?: string): Peer | undefined {
    const own = secret ?? this.#secret;
    if (isSameToken(shown, own)) return { role: "admin", name: undefined, expiresMs: undefined };
    // A route with its own secret accepts nothing else.
    if (secret !== undefined || this.#key === undefined) return undefined;
    const claims =
      verifyToken(shown, this.#key, this.#options.nowMs(), this.#leaderAheadMs) ?? this.#byFormerKey(shown);
    if (claims === undefined || this.#revoked.has(claims.grant ?? "")) return undefined;
    const { role, name, job, grant, expiresMs } = claims;
    return { role, name, job, grant, expiresMs };
  }

  #byFormerKey(shown: string): TokenClaims | undefined {
    const nowMs = this.#options.nowMs();
    const { key, untilMs = 0 } = this.#formerKey ?? {};
    const claims =
      key !== undefined && nowMs < untilMs ? verifyToken(shown, key, nowMs, this.#leaderAheadMs) : undefined;
    if (claims?.role !== "segments") return undefined;
    return { ...claims, expiresMs: Math.min(claims.expiresMs, untilMs) };
  }
}

/** Names a public key, given as an uncompressed point. The id stays the same when its certificate is renewed. */
export function grantOf(point: Uint8Array): string {
  return createHash("sha256").update(point).digest("hex").slice(0, 32);
}

/** Returns the token of a request. The scheme's name may have any case (RFC 9110, 11.1). */
export function bearerOf({ authorization }: IncomingMessage["headers"]): string | undefined {
  return /^bearer +(\S+)$/i.exec(authorization ?? "")?.[1];
}

/**
 * Returns the holder of a certificate: its name is in CN and its role in OU. The TLS handshake has checked the
 * authority's signature.
 */
function certificatePeer(socket: IncomingMessage["socket"]): Peer | undefined {
  if (!(socket instanceof TLSSocket) || !socket.authorized || socket.destroyed) return undefined;
  const { subject, valid_to: validTo, pubkey } = socket.getPeerCertificate();
  if (subject === undefined || !isGrantedRole(subject.OU)) return undefined;
  const expiresMs = Date.parse(validTo);
  // A connection may have been kept open since the handshake.
  if (expiresMs <= Date.now()) return undefined;
  return {
    role: subject.OU,
    grant: pubkey && grantOf(pubkey),
    name: typeof subject.CN === "string" ? subject.CN : undefined,
    expiresMs: Number.isNaN(expiresMs) ? undefined : expiresMs,
  };
}
