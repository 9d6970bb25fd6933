import { expect, it } from "vitest";
import { type AccessChange, admissionRefusal, JobTable } from "../src/index.js";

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
