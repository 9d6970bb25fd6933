/**
 * The access table, against which every route of every listener is checked. Anything that it does not allow
 * is refused.
 */

/**
 * `admin` is any holder of the cluster's secret. The other roles come from signed tokens and certificates.
 */
export const roles = ["admin", "coordinator", "worker", "client", "read-only", "segments"] as const;

export type Role = (typeof roles)[number];

/** The roles for which a token or certificate can be issued. */
export const grantedRoles = ["coordinator", "worker", "client", "read-only", "segments"] as const;

export type GrantedRole = (typeof grantedRoles)[number];

/** The access level that a route requires. */
export type Access =
  /** The web page's files and the health probes, which reveal nothing about jobs. */
  | "open"
  /** Read jobs, workers, logs and metrics. */
  | "read"
  /** Submit, cancel and drain, and read a job's code and parameters. */
  | "control"
  /** Run tasks and report their results. */
  | "work"
  /** Take part in consensus. */
  | "replicate"
  /** Fetch map outputs, and leave copies of them. */
  | "fetch"
  /** Connect as an executor. This needs the daemon's own secret, and no role allows it. */
  | "execute";

export const accessTable: Readonly<Record<Access, readonly Role[]>> = {
  open: roles,
  read: ["admin", "coordinator", "client", "read-only"],
  control: ["admin", "client"],
  work: ["admin", "worker"],
  replicate: ["admin", "coordinator"],
  fetch: ["admin", "segments"],
  execute: [],
};

/** An authenticated peer. */
export interface Peer {
  readonly role: Role;
  /** The holder's name in the token or certificate, for logs. */
  readonly name: string | undefined;
  /** The only job that the token is valid for, if it is restricted. */
  readonly job?: string | undefined;
  /** The id of the key to which the peer's certificate or token was issued. Access is revoked by this id. */
  readonly grant?: string | undefined;
  /** When the token ends, in milliseconds since 1970. */
  readonly expiresMs: number | undefined;
}

/**
 * Returns 401 for an unauthenticated peer, 403 for a role without access, and undefined if access is allowed.
 */
export function authorize(access: Access, peer: Peer | undefined): 401 | 403 | undefined {
  if (access === "open") return undefined;
  if (peer === undefined) return 401;
  return accessTable[access].includes(peer.role) ? undefined : 403;
}

export function isGrantedRole(text: unknown): text is GrantedRole {
  return grantedRoles.includes(text as GrantedRole);
}
