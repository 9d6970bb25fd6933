/**
 * Issues certificates to machines and users with an invitation, renews them, and issues tokens to their
 * holders. Newcomers have no credentials for a link yet, so these are plain HTTPS requests. Only the leader
 * admits newcomers; every coordinator renews.
 */
import { createHash, createPublicKey, type KeyObject } from "node:crypto";
import type { IncomingMessage, ServerResponse } from "node:http";
import { TLSSocket } from "node:tls";
import { FanfoldError } from "@fanfold/job";
import {
  type CoordinatorSecrets,
  enrolmentPaths,
  isJoinRequest,
  isTokenWish,
  type JoinAnswer,
  type JoinRequest,
} from "@fanfold/protocol";
import { admissionRefusal, type InvitedRole } from "@fanfold/scheduler";
import { type Authenticator, type Clock, grantOf, isSameToken, type Peer } from "@fanfold/transport";
import type { PaxosLog } from "../log/paxos-log.js";
import type { NodeLog } from "../ports.js";

export interface CertificateWish {
  readonly name: string;
  readonly role: InvitedRole;
  readonly publicKey: KeyObject;
  /** Used only for a coordinator's certificate. */
  readonly host?: string | undefined;
}

/** Signs with the cluster's intermediate key. */
export interface Issuer {
  /** Returns the PEM of the whole chain. */
  issue(wish: CertificateWish): Promise<string>;
  /** Returns the public key of a certificate (DER) that this cluster has issued; `undefined` for any other. */
  keyOf(certificate: Buffer): KeyObject | undefined;
  secrets(): CoordinatorSecrets;
}

export interface EnrolmentDependencies {
  readonly issuer: Issuer | undefined;
  readonly log: PaxosLog | undefined;
  readonly nodeLog: NodeLog;
  readonly clock: Clock;
  readonly authenticator: Authenticator;
  members(): readonly string[];
}

const bodyBytesMax = 4_096;
/** After this many refused invitations in one window, an address is refused until the window ends. */
const refusalsMax = 10;
const windowMs = 60_000;
const addressesMax = 10_000;
const statuses: Readonly<Record<string, number>> = {
  USAGE: 400,
  UNAUTHORIZED: 401,
  INVITATION_REFUSED: 403,
  RATE_EXCEEDED: 429,
};

export class Enrolment {
  readonly #with: EnrolmentDependencies;
  /** Refusals in the current window, by address. */
  readonly #refusals = new Map<string, number>();
  #windowEndsMs = 0;

  constructor(dependencies: EnrolmentDependencies) {
    this.#with = dependencies;
  }

  /** Serves an enrolment request. Returns false for any other request. */
  serve(request: IncomingMessage, response: ServerResponse): boolean {
    if (request.method !== "POST" || !Object.values<string>(enrolmentPaths).includes(request.url ?? ""))
      return false;
    const send = (status: number, body: object): void => {
      const headers = {
        "content-type": "application/json",
        "cache-control": "no-store",
        connection: "close",
      };
      response.writeHead(status, headers).end(JSON.stringify(body));
    };
    this.#answer(request).then(
      (answer) => send(200, answer),
      (cause: unknown) => {
        const { code, message } = FanfoldError.from(cause);
        const members = code === "NOT_LEADER" ? this.#with.members() : [];
        send(statuses[code] ?? 503, { error: { code, message }, members });
      },
    );
    return true;
  }

  async #answer(request: IncomingMessage): Promise<object> {
    const { issuer, log, authenticator } = this.#with;
    const { socket, headers, url } = request;
    if (issuer === undefined || log === undefined || !(socket instanceof TLSSocket))
      throw new FanfoldError(
        "USAGE",
        "This cluster does not issue certificates: it was not created with fanfold cluster init.",
      );
    if (headers.origin !== undefined)
      throw new FanfoldError("UNAUTHORIZED", "Requests from browser pages are refused.");
    const body = await bodyOf(request);
    if (url === enrolmentPaths.join) return await this.#join(body, socket.remoteAddress ?? "", issuer, log);
    const peer = authenticator.identify({ headers: {}, socket });
    const publicKey = peer && issuer.keyOf(socket.getPeerCertificate().raw);
    if (peer?.name === undefined || publicKey === undefined || peer.role === "coordinator")
      throw new FanfoldError(
        "UNAUTHORIZED",
        "The certificate was revoked, has expired, or was not issued through an invitation.",
      );
    if (url === enrolmentPaths.token) return { token: this.#tokenFor(peer, body) };
    const certificate = await issuer.issue({ name: peer.name, role: peer.role as InvitedRole, publicKey });
    return { certificate, members: this.#with.members() };
  }

  #tokenFor({ role, name = "", grant, expiresMs = 0 }: Peer, wish: unknown): string | undefined {
    if (!isTokenWish(wish)) throw malformed();
    if (role === "worker" || (wish.role !== role && wish.role !== "read-only"))
      throw new FanfoldError("UNAUTHORIZED", `A ${role} cannot get a token of role ${wish.role}.`);
    const nowMs = this.#with.clock.nowMs();
    const ttlMs = Math.min(wish.ttlMs, expiresMs - nowMs);
    return this.#with.authenticator.signer?.create({ role: wish.role, name, grant, ttlMs, nowMs });
  }

  async #join(body: unknown, address: string, issuer: Issuer, log: PaxosLog): Promise<JoinAnswer> {
    if (!isJoinRequest(body)) throw malformed();
    this.#checkRate(address);
    await log.confirm();
    // Check again, because concurrent requests have all passed the first check.
    this.#checkRate(address);
    const { publicKey, id } = keyIn(body);
    const invitation = log.table.access.invitations.find((each) => each.id === body.invitation);
    const hash = createHash("sha256").update(body.secret).digest("hex");
    if (invitation === undefined || !isSameToken(hash, invitation.secretHash))
      throw this.#refusal(address, "The invitation is invalid, or expired long ago. Ask for a new one.");
    const { role } = invitation;
    const name = body.isNameChosen ? body.name : (invitation.name ?? body.name);
    const atMs = this.#with.clock.nowMs();
    const grant = { id, role, name, invitation: invitation.id, joinedMs: atMs };
    const check = (): void => {
      const why = admissionRefusal(log.table.access, grant);
      if (why !== undefined) throw this.#refusal(address, why);
    };
    check();
    await log.decide({ type: "accessChanged", atMs, change: { type: "admitted", grant } });
    // Another newcomer may have taken the name or the last use first.
    check();
    const certificate = await issuer.issue({ name, role, publicKey, host: body.host });
    const members = this.#with.members();
    return {
      name,
      role,
      certificate,
      members,
      ...(role === "coordinator" ? { secrets: issuer.secrets() } : {}),
    };
  }

  #checkRate(address: string): void {
    const nowMs = this.#with.clock.elapsedMs();
    if (nowMs >= this.#windowEndsMs) this.#refusals.clear();
    if (this.#refusals.size === 0) this.#windowEndsMs = nowMs + windowMs;
    if ((this.#refusals.get(address) ?? 0) >= refusalsMax)
      throw new FanfoldError(
        "RATE_EXCEEDED",
        "Too many invalid invitations were sent from this address. Try again in a minute.",
      );
  }

  #refusal(address: string, why: string): FanfoldError {
    if (this.#refusals.size < addressesMax)
      this.#refusals.set(address, (this.#refusals.get(address) ?? 0) + 1);
    this.#with.nodeLog.warn({ address }, `refused a request to join: ${why}`);
    return new FanfoldError("INVITATION_REFUSED", why);
  }
}

/**
 * Parses the public key of a request. The key is rebuilt from its coordinates, so that one key has one
 * encoding and one id.
 */
function keyIn(request: JoinRequest): { readonly publicKey: KeyObject; readonly id: string } {
  try {
    const jwk = createPublicKey(request.publicKey).export({ format: "jwk" });
    if (jwk.crv !== "P-256") throw malformed();
    const coordinates = [jwk.x, jwk.y].map((each) => Buffer.from(each ?? "", "base64url"));
    const id = grantOf(Buffer.concat([Buffer.of(4), ...coordinates]));
    return { publicKey: createPublicKey({ key: jwk, format: "jwk" }), id };
  } catch {
    throw malformed();
  }
}

async function bodyOf(request: IncomingMessage): Promise<unknown> {
  if (!(Number(request.headers["content-length"]) <= bodyBytesMax)) throw malformed();
  const chunks: Buffer[] = [];
  for await (const chunk of request) chunks.push(chunk as Buffer);
  try {
    return JSON.parse(Buffer.concat(chunks).toString());
  } catch {
    throw malformed();
  }
}

function malformed(): FanfoldError {
  return new FanfoldError(
    "USAGE",
    "The request is malformed. Do both sides run the same version of Fanfold?",
  );
}
