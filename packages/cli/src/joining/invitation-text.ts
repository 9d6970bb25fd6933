/** The text of an invitation: `fanfold1.ROLE.ID.SECRET.AUTHORITY`. The last part is the SHA-256 of the cluster's root certificate. */
import { createHash, X509Certificate } from "node:crypto";
import { FanfoldError } from "@fanfold/job";
import { type InvitedRole, invitedRoles } from "@fanfold/scheduler";

export interface InvitationText {
  /** The role only chooses which daemon to run. The cluster takes the role from its own record. */
  readonly role: InvitedRole;
  readonly id: string;
  readonly secret: string;
  readonly authority: string;
}

export function formatInvitation({ role, id, secret, authority }: InvitationText): string {
  return ["fanfold1", role, id, secret, authority].join(".");
}

const invitationPattern = /^fanfold1\.([a-z-]+)\.(\w{1,40})\.([\w-]{43})\.([\w-]{43})$/;

export function isInvitation(text: string): boolean {
  return invitationPattern.test(text.trim());
}

/** @throws `INVITATION_REFUSED` */
export function parseInvitation(text: string): InvitationText {
  const [, given, id = "", secret = "", authority = ""] = invitationPattern.exec(text.trim()) ?? [];
  const role = invitedRoles.find((each) => each === given);
  if (role !== undefined) return { role, id, secret, authority };
  const message =
    "The invitation is incomplete or invalid. Use the whole line that fanfold cluster invite prints, which begins with fanfold1.";
  throw new FanfoldError("INVITATION_REFUSED", message);
}

/** Returns the SHA-256 fingerprint of a certificate in PEM or DER form. */
export function fingerprintOf(certificate: string | Buffer): string {
  return createHash("sha256").update(new X509Certificate(certificate).raw).digest("base64url");
}
