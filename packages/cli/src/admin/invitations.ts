/** `fanfold cluster invite`, `invitations` and `revoke`. */

import { createHash, randomBytes } from "node:crypto";
import { FanfoldError } from "@fanfold/job";
import type { ClientRequest } from "@fanfold/protocol";
import type { AccessList, Grant, Invitation, InvitedRole } from "@fanfold/scheduler";
import { createToken } from "@fanfold/transport";
import type { ClusterSummary } from "fanfold";
import type { JobCommandOptions } from "../commands/jobs.js";
import { ask, clusterOf } from "../connection/ask-leader.js";
import { tlsIdentityOf } from "../connection/tls-options.js";
import { columns } from "../display/columns.js";
import { printJson } from "../display/json-answer.js";
import { printWarning } from "../display/print-warning.js";
import { fingerprintOf, formatInvitation } from "../joining/invitation-text.js";

interface InviteOptions extends JobCommandOptions {
  readonly role: InvitedRole;
  /** In milliseconds. */
  readonly ttl: number;
  readonly name?: string;
  readonly uses?: number;
}

const ttlMaxMs: number = 366 * 24 * 3_600_000;

export async function invite(options: InviteOptions): Promise<void> {
  // Whoever is revoked could otherwise join again under another name. Only workers come in numbers.
  const { role, ttl: ttlMs, name, uses = role === "worker" ? undefined : 1 } = options;
  if (name !== undefined && !/^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$/.test(name))
    throw new FanfoldError("USAGE", "--name must be 1 to 64 letters, digits, '.', '_' or '-'.");
  if (ttlMs > ttlMaxMs) throw new FanfoldError("USAGE", "--ttl can be at most 366d.");
  const ca = tlsIdentityOf(options)?.ca;
  if (ca === undefined)
    throw new FanfoldError(
      "USAGE",
      "Run this on a coordinator's machine, as the user who ran fanfold cluster init or fanfold join there.",
    );
  const [id, secret] = [`i${randomBytes(5).toString("hex")}`, createToken()];
  const secretHash = createHash("sha256").update(secret).digest("hex");
  const limits = {
    ...(name === undefined ? {} : { name }),
    ...(uses === undefined ? {} : { usesLeft: uses }),
  };
  const { invitations } = await accessAfter(options, {
    type: "invite",
    id,
    secretHash,
    role,
    ttlMs,
    ...limits,
  });
  const { expiresMs = 0 } = invitations.find((each) => each.id === id) ?? {};
  const address = joinAddress(await ask(options, clusterOf));
  const token = formatInvitation({ role, id, secret, authority: fingerprintOf(ca) });
  const command = `fanfold ${role === "worker" || role === "coordinator" ? "join" : "login"} ${address} --token-file -`;
  if (options.json) return printJson({ token, id, role, name: name ?? null, expiresMs, command });
  process.stdout.write(`${token}\n`);
  process.stderr.write(
    `Invitation ${id} for a ${role}, valid ${uses === 1 ? "for one use " : ""}until ${timeText(expiresMs)}. Run this on the new machine, and paste the invitation:\n  ${command}\n`,
  );
}

export async function listInvitations(options: JobCommandOptions): Promise<void> {
  const access = await accessAfter(options, { type: "listAccess" });
  const invitations = access.invitations.map((each) => {
    const { id, role, name = null, expiresMs, usesLeft = null } = each;
    return { id, role, name, expiresMs, usesLeft, state: stateOf(each) };
  });
  const admitted = access.grants.map(({ name, role, invitation, joinedMs, revokedMs }) => {
    return { name, role, invitation, joinedMs, state: revokedMs === undefined ? "valid" : "revoked" };
  });
  if (options.json) return printJson({ invitations, admitted });
  const tables = [
    columns(
      ["INVITATION", "ROLE", "FOR", "EXPIRES", "USES LEFT", "STATE"],
      invitations.map((each) => [
        each.id,
        each.role,
        each.name ?? "-",
        timeText(each.expiresMs),
        String(each.usesLeft ?? "-"),
        each.state,
      ]),
    ),
    columns(
      ["ADMITTED", "ROLE", "INVITATION", "JOINED", "STATE"],
      admitted.map((each) => [each.name, each.role, each.invitation, timeText(each.joinedMs), each.state]),
    ),
  ];
  process.stdout.write(`${tables.join("\n\n")}\n`);
}

export async function revoke(
  what: string,
  options: JobCommandOptions & { readonly role?: InvitedRole },
): Promise<void> {
  const { invitations, grants } = await accessAfter(options, { type: "listAccess" });
  const named = grants.filter(({ name, role }) => name === what && role === (options.role ?? role));
  const roles = [...new Set(named.map(({ role }) => role))];
  if (roles.length > 1)
    throw new FanfoldError(
      "USAGE",
      `${what} is the name of a ${roles.join(" and a ")}. Choose one with --role.`,
    );
  // Also revoke unused invitations for that name, because they would let the same machine or user join again.
  const open = invitations.filter(
    ({ id, name, role }) => id === what || (name === what && role === roles[0]),
  );
  const chosen: readonly (Grant | Invitation)[] = [...named, ...open];
  if (chosen.length === 0)
    throw new FanfoldError(
      "USAGE",
      `${what} is neither an invitation nor the name of a machine or person that has joined. See: fanfold cluster invitations`,
    );
  await accessAfter(options, { type: "revoke", ids: chosen.map(({ id }) => id) });
  if (options.json) printJson({ revoked: what, role: chosen[0]?.role });
  else process.stdout.write(`${roles[0] ?? "invitation"} ${what} is revoked\n`);
  const usable = invitations.filter(
    (each) =>
      !open.includes(each) &&
      stateOf(each) === "open" &&
      named.some(({ invitation }) => invitation === each.id),
  );
  for (const { id } of usable)
    printWarning({
      code: "SETUP_PROBLEM",
      text: `its invitation is still valid. To revoke that too: fanfold cluster revoke ${id}`,
    });
  if (roles[0] === "coordinator")
    printWarning({
      code: "SETUP_PROBLEM",
      text: 'a coordinator keeps the cluster\'s secret and signing key. See docs/security.md, "If something is stolen".',
    });
}

async function accessAfter(options: JobCommandOptions, request: ClientRequest): Promise<AccessList> {
  const result = await ask(options, (client) => client.request(request));
  if (result.type === "access") return result.access;
  throw new FanfoldError("INTERNAL", `Unexpected reply from the coordinator: ${result.type}.`);
}

function stateOf({ revokedMs, usesLeft, expiresMs }: Invitation): string {
  if (revokedMs !== undefined) return "revoked";
  if (usesLeft === 0) return "used up";
  return expiresMs <= Date.now() ? "expired" : "open";
}

function timeText(ms: number): string {
  return new Date(ms).toISOString().replace(/\.\d+/, "");
}

/** Just after an election, no leader is named yet. Any coordinator then directs a new machine to it. */
export function joinAddress({ replicas, leader }: Pick<ClusterSummary, "replicas" | "leader">): string {
  // The coordinator that has answered is always reachable.
  const { url } = replicas.find(({ id }) => id === leader) ?? replicas.find(({ reachable }) => reachable)!;
  return url.replace(/^\w+:\/\//, "");
}
