/**
 * Messages about invitations and access rights, and the HTTP requests by which a new node or user gets a
 * certificate.
 */
import {
  type AccessChange,
  type AccessList,
  accessEntriesMax,
  type Grant,
  type Invitation,
  type InvitedRole,
  invitedRoles,
} from "@fanfold/scheduler";
import * as v from "valibot";
import * as s from "../schemas/schemas.js";

/**
 * The HTTP paths for enrolment. Each takes a POST with JSON over TLS. A refusal has the body
 * `{ error, members }`, with the URLs of all coordinators.
 */
export const enrolmentPaths = { join: "/v1/join", renew: "/v1/renew", token: "/v1/token" } as const;

export interface JoinRequest {
  readonly invitation: string;
  readonly secret: string;
  /** The name to use, unless the invitation has one and `isNameChosen` is false. */
  readonly name: string;
  readonly isNameChosen: boolean;
  /** PEM of an ECDSA key on P-256. */
  readonly publicKey: string;
  /** The host at which a coordinator will be reached. */
  readonly host?: string;
}

/** Settings that all coordinators of a cluster must share. */
export interface ClusterSettings {
  readonly certificateTtlMs: number;
  readonly protectsJobs: boolean;
}

/** The secrets that only coordinators have. */
export interface CoordinatorSecrets {
  readonly secret: string;
  /** PEM of the intermediate certificate and of its key. */
  readonly signer: string;
  readonly signerKey: string;
  readonly settings: ClusterSettings;
}

export interface JoinAnswer {
  readonly name: string;
  readonly role: InvitedRole;
  /** PEM of the whole chain. */
  readonly certificate: string;
  readonly members: readonly string[];
  readonly secrets?: CoordinatorSecrets;
}

export interface TokenWish {
  readonly role: InvitedRole;
  readonly ttlMs: number;
}

export const invitedRole: s.SchemaOf<InvitedRole> = s.oneOf(invitedRoles);

const joinRequest = s.record<JoinRequest>({
  invitation: s.name,
  secret: s.text,
  name: s.name,
  isNameChosen: s.flag,
  publicKey: s.text,
  host: s.optional(s.path),
});
const tokenWish = s.record<TokenWish>({ role: invitedRole, ttlMs: s.whole });

export function isJoinRequest(body: unknown): body is JoinRequest {
  return v.is(joinRequest, body);
}

export function isTokenWish(body: unknown): body is TokenWish {
  return v.is(tokenWish, body);
}

const invitation = s.record<Invitation>({
  id: s.name,
  role: invitedRole,
  secretHash: s.digest,
  expiresMs: s.amount,
  name: s.optional(s.name),
  usesLeft: s.optional(s.whole),
  revokedMs: s.optional(s.amount),
});

const grant = s.record<Grant>({
  id: s.name,
  role: invitedRole,
  name: s.name,
  invitation: s.name,
  joinedMs: s.amount,
  revokedMs: s.optional(s.amount),
});

export const accessList: s.SchemaOf<AccessList> = s.record<AccessList>({
  invitations: s.list(invitation, accessEntriesMax),
  grants: s.list(grant, accessEntriesMax),
});

type Change<T extends AccessChange["type"]> = Extract<AccessChange, { type: T }>;

export const accessChange: s.SchemaOf<AccessChange> = s.variant<AccessChange>("type", [
  s.record<Change<"invited">>({ type: s.literal("invited"), invitation }),
  s.record<Change<"admitted">>({ type: s.literal("admitted"), grant }),
  s.record<Change<"revoked">>({ type: s.literal("revoked"), ids: s.list(s.name, accessEntriesMax) }),
]);
