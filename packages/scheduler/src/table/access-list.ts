/**
 * The invitations, and the machines and users that they have admitted. The log contains no secrets: an invitation
 * is identified by the hash of its secret, and a grant by the hash of its public key.
 */

export const invitedRoles = ["coordinator", "worker", "client", "read-only"] as const;

export type InvitedRole = (typeof invitedRoles)[number];

export interface Invitation {
  readonly id: string;
  readonly role: InvitedRole;
  /** The SHA-256 of the invitation's secret, in hex. */
  readonly secretHash: string;
  readonly expiresMs: number;
  /** The only name that the invitation admits. That name may already be in use. */
  readonly name?: string;
  /** How many more times the invitation can be used; absent if there is no limit. */
  readonly usesLeft?: number;
  readonly revokedMs?: number;
}

/** An admitted key, for which certificates may be issued. */
export interface Grant {
  readonly id: string;
  readonly role: InvitedRole;
  readonly name: string;
  readonly invitation: string;
  readonly joinedMs: number;
  readonly revokedMs?: number;
}

export interface AccessList {
  readonly invitations: readonly Invitation[];
  readonly grants: readonly Grant[];
}

export type AccessChange =
  | { readonly type: "invited"; readonly invitation: Invitation }
  | { readonly type: "admitted"; readonly grant: Grant }
  /** Revokes the invitations and grants with these ids. */
  | { readonly type: "revoked"; readonly ids: readonly string[] };

export const noAccess: AccessList = { invitations: [], grants: [] };
/**
 * The maximum number of invitations, and of grants. Every snapshot of the log contains both lists in full.
 */
export const accessEntriesMax = 10_000;

const dayMs = 24 * 3_600_000;
/** How long an invitation is remembered after it has ended, so that a refusal can give the reason. */
const invitationKeptMs: number = 7 * dayMs;
/** How long a revocation is remembered. All certificates of the revoked grant have expired by then. */
const revocationKeptMs: number = 400 * dayMs;
/**
 * These names are reserved for the owners of jobs that are submitted with the secret, or with an unnamed
 * token.
 */
const reservedNames: ReadonlySet<string> = new Set(["admin", "client"]);

/** Returns the list after a change. A change that is not allowed leaves it as it is. */
export function changeAccess(before: AccessList, change: AccessChange, atMs: number): AccessList {
  const invitations = before.invitations.filter(({ expiresMs }) => atMs < expiresMs + invitationKeptMs);
  const grants = before.grants.filter(({ revokedMs = atMs }) => atMs < revokedMs + revocationKeptMs);
  switch (change.type) {
    case "invited":
      if (invitations.length >= accessEntriesMax) return before;
      return { invitations: [...invitations, change.invitation], grants };
    case "admitted": {
      const { grant } = change;
      if (admissionRefusal(before, grant) !== undefined || grants.some(({ id }) => id === grant.id))
        return before;
      const used = (each: Invitation): Invitation =>
        each.id === grant.invitation && each.usesLeft !== undefined
          ? { ...each, usesLeft: each.usesLeft - 1 }
          : each;
      return { invitations: invitations.map(used), grants: [...grants, grant] };
    }
    case "revoked": {
      const ids = new Set(change.ids);
      const revoked = <T extends Invitation | Grant>(each: T): T =>
        ids.has(each.id) ? { revokedMs: atMs, ...each } : each;
      return { invitations: invitations.map(revoked), grants: grants.map(revoked) };
    }
  }
}

/** Returns why an invitation does not admit this key under this name. A repeated request is admitted again. */
export function admissionRefusal({ invitations, grants }: AccessList, grant: Grant): string | undefined {
  const { name, role, joinedMs } = grant;
  const invitation = invitations.find(({ id }) => id === grant.invitation);
  if (invitation?.role !== role) return "The invitation is invalid, or expired long ago. Ask for a new one.";
  if (invitation.revokedMs !== undefined) return "The invitation was revoked. Ask for a new one.";
  if (joinedMs >= invitation.expiresMs) return "The invitation has expired. Ask for a new one.";
  if (invitation.name !== undefined && invitation.name !== name)
    return `The invitation is for ${invitation.name}, not for ${name}.`;
  const known = grants.find(({ id }) => id === grant.id);
  if (known !== undefined) {
    if (known.revokedMs === undefined && known.name === name && known.role === role) return undefined;
    const state = known.revokedMs === undefined ? `belongs to ${known.role} ${known.name}` : "was revoked";
    const isPerson = role === "client" || role === "read-only";
    return `This key ${state}. ${isPerson ? "Run fanfold logout first" : "Use an empty --data-dir"}.`;
  }
  if (invitation.usesLeft === 0)
    return "The invitation has reached its limit of uses. Ask for a new one; --uses allows several.";
  if (grants.length >= accessEntriesMax)
    return `The cluster has admitted ${accessEntriesMax} keys, which is the limit.`;
  if (reservedNames.has(name)) return `The name ${name} is reserved. Choose another with --name.`;
  if (invitation.name !== undefined) return undefined;
  const namesakes = grants.filter((each) => each.role === role && each.name === name);
  const advice = `Choose another name with --name, or ask for an invitation with --name ${name}.`;
  if (namesakes.some(({ revokedMs }) => revokedMs === undefined))
    return `A ${role} named ${name} already exists. ${advice}`;
  // A revoked client's name cannot be reused, because jobs belong to a name and its next holder could cancel
  // them.
  return role === "client" && namesakes.length > 0 ? `The client ${name} was revoked. ${advice}` : undefined;
}
