import { describe, expect, it } from "vitest";
import { type AccessChange, admissionRefusal, type Grant, type Invitation, JobTable } from "../src/index.js";
import { changeAccess } from "../src/table/access-list.js";

const dayMs = 24 * 3_600_000;
const invitation = { id: "i1", role: "worker", secretHash: "0".repeat(64), expiresMs: dayMs } as const;
const admitted = (id: string, name: string, joinedMs = 1): AccessChange => ({
  type: "admitted",
  grant: { id, name, role: "worker", invitation: "i1", joinedMs },
});

function tableAfter(...changes: AccessChange[]): JobTable {
  const table = new JobTable();
  for (const change of changes) table.apply({ type: "accessChanged", atMs: 1, change });
  return JobTable.fromSnapshot(table.toSnapshot());
}

const keysIn = ({ access }: JobTable): string[] => access.grants.map(({ id }) => id);

it("gives the last use of an invitation to the first in the log, and counts a repeated request once", () => {
  const invited = { type: "invited", invitation: { ...invitation, usesLeft: 2 } } as const;
  const table = tableAfter(
    invited,
    admitted("k1", "a"),
    admitted("k1", "a"),
    admitted("k2", "b"),
    admitted("k3", "c"),
  );
  expect(keysIn(table)).toEqual(["k1", "k2"]);
});

it("frees a name when it is revoked, but never admits the revoked key again, nor anybody after the end", () => {
  const table = tableAfter(
    { type: "invited", invitation },
    admitted("k1", "a"),
    admitted("k2", "a"),
    { type: "revoked", ids: ["k1"] },
    admitted("k1", "a"),
    admitted("k3", "a"),
    admitted("k4", "late", dayMs),
  );
  expect(table.access.grants).toMatchObject([{ id: "k1", revokedMs: 1 }, { id: "k3" }]);
});

it("remembers a revocation for longer than any certificate lasts", () => {
  const table = tableAfter({ type: "invited", invitation }, admitted("k1", "a"), {
    type: "revoked",
    ids: ["k1"],
  });
  const keysAt = (days: number): string[] => {
    table.apply({ type: "accessChanged", atMs: days * dayMs, change: { type: "revoked", ids: [] } });
    return keysIn(table);
  };
  expect([keysAt(367), keysAt(401)]).toEqual([["k1"], []]);
});

it("gives the name of a revoked client only to an invitation for that name", () => {
  const open = { ...invitation, role: "client" } as const;
  const bob = (id: string, invitation: string) =>
    ({ id, name: "bob", role: "client", invitation, joinedMs: 1 }) as const;
  const table = tableAfter(
    { type: "invited", invitation: open },
    { type: "invited", invitation: { ...open, id: "i2", name: "bob" } },
    { type: "admitted", grant: bob("k1", "i1") },
    { type: "revoked", ids: ["k1"] },
    { type: "admitted", grant: bob("k2", "i1") },
    { type: "admitted", grant: bob("k3", "i2") },
  );
  expect(keysIn(table)).toEqual(["k1", "k3"]);
  expect(admissionRefusal(table.access, { ...bob("k3", "i1"), name: "eve" })).toBe(
    "This key belongs to client bob. Run fanfold logout first.",
  );
});

describe("a request for admission", () => {
  const grant: Grant = { id: "k1", name: "a", role: "worker", invitation: "i1", joinedMs: 1 };
  const refusal = (invited: Partial<Invitation>, asked: Partial<Grant>, grants: Grant[] = []) =>
    admissionRefusal({ invitations: [{ ...invitation, ...invited }], grants }, { ...grant, ...asked });
  const advice = "Choose another name with --name, or ask for an invitation with --name a.";

  it.each<[Partial<Invitation>, Partial<Grant>, string | undefined]>([
    [{}, { invitation: "i2" }, "The invitation is invalid, or expired long ago. Ask for a new one."],
    [{}, { role: "coordinator" }, "The invitation is invalid, or expired long ago. Ask for a new one."],
    [{ revokedMs: 0 }, {}, "The invitation was revoked. Ask for a new one."],
    [{}, { joinedMs: dayMs }, "The invitation has expired. Ask for a new one."],
    [{}, { joinedMs: dayMs - 1 }, undefined],
    [{ name: "b" }, {}, "The invitation is for b, not for a."],
    [
      { usesLeft: 0 },
      {},
      "The invitation has reached its limit of uses. Ask for a new one; --uses allows several.",
    ],
    [{}, { name: "admin" }, "The name admin is reserved. Choose another with --name."],
    [{}, { name: "client" }, "The name client is reserved. Choose another with --name."],
  ])("with the invitation %j and %j gets the refusal: %s", (invited, asked, text) => {
    expect(refusal(invited, asked)).toBe(text);
  });

  it("may repeat a known key only in the same role, and until it is revoked", () => {
    expect(refusal({ usesLeft: 0 }, {}, [grant])).toBeUndefined();
    expect(refusal({}, {}, [{ ...grant, revokedMs: 1 }])).toBe(
      "This key was revoked. Use an empty --data-dir.",
    );
    expect(refusal({ role: "read-only" }, { role: "read-only" }, [grant])).toBe(
      "This key belongs to worker a. Run fanfold logout first.",
    );
  });

  it("needs a name that is free in its role", () => {
    const [other, client] = [{ ...grant, id: "k2" }, { role: "client" } as const];
    expect(refusal({}, {}, [{ ...other, revokedMs: 1 }, other])).toBe(
      `A worker named a already exists. ${advice}`,
    );
    expect(refusal(client, client, [other])).toBeUndefined();
    expect(refusal(client, client, [{ ...other, ...client, revokedMs: 1 }])).toBe(
      `The client a was revoked. ${advice}`,
    );
  });

  it("is refused once there are 10,000 keys", () => {
    const others = (count: number): Grant[] => Array(count).fill({ ...grant, id: "k2", name: "b" });
    expect(refusal({}, {}, others(9_999))).toBeUndefined();
    expect(refusal({}, {}, others(10_000))).toBe("The cluster has admitted 10000 keys, which is the limit.");
  });

  it("uses up only its own invitation, if that has a limit", () => {
    const invitations = [invitation, { ...invitation, id: "i2", usesLeft: 1 }];
    expect(changeAccess({ invitations, grants: [] }, { type: "admitted", grant }, 1)).toEqual({
      invitations,
      grants: [grant],
    });
  });
});

it("remembers up to 10,000 invitations, each for a week after its end", () => {
  const countAfter = (count: number, atMs: number): number =>
    changeAccess(
      { invitations: Array(count).fill(invitation), grants: [] },
      { type: "invited", invitation },
      atMs,
    ).invitations.length;
  expect([countAfter(9_999, 1), countAfter(10_000, 1)]).toEqual([10_000, 10_000]);
  expect([countAfter(1, 8 * dayMs - 1), countAfter(1, 8 * dayMs)]).toEqual([2, 1]);
});
