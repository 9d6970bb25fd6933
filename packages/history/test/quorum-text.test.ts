import { describe, expect, it } from "vitest";
import { type QuorumView, quorumState, quorumText } from "../src/index.js";

type Replica = QuorumView["replicas"][number];

const up = (id: string): Replica => ({ id, role: "follower", reachable: true, problem: null });
const tried = (id: string): Replica => ({ id, role: "unknown", reachable: false, problem: null });
const away = (id: string): Replica => ({ id, role: "unknown", reachable: false, problem: "ECONNREFUSED" });

function view(leader: string | null, toleratedFailures: number, ...replicas: Replica[]): QuorumView {
  return { leader, toleratedFailures, replicas };
}

describe("what a coordinator says of the quorum", () => {
  it("is how many more may fail, while there is a leader", () => {
    expect(quorumText(view("a", 1, up("a"), up("b"), up("c")))).toMatch(/^3 of 3 .*: 1 more can fail\.$/);
    expect(quorumText(view("a", 0, up("a"), up("b"), away("c")))).toMatch(
      /one more failure would lose the majority/,
    );
    expect(quorumText(view("a", 0, up("a")))).toMatch(/^There is a single coordinator/);
  });

  it("is that an election is under way, when the leader of three was killed", () => {
    const killed = view(null, 0, away("a"), up("b"), up("c"));
    expect(quorumState(killed)).toBe("electing");
    expect(quorumText(killed)).toBe("No leader yet: an election is in progress.");
  });

  it("is whom it waits for, just after a start", () => {
    const started = view(null, -1, up("a"), tried("b"), tried("c"));
    expect(quorumState(started)).toBe("connecting");
    expect(quorumText(started)).toBe("No leader yet: waiting for b, c.");
    const halfway = { ...up("b"), reachable: false, problem: "receives no messages from a" };
    expect(quorumText(view(null, -1, up("a"), halfway, away("c")))).toBe(
      "No leader yet: waiting for b, c (unreachable).",
    );
    const single = view(null, -1, { ...up("a"), role: "rejoining" });
    expect(quorumText(single)).toBe("No leader yet: waiting for a (rejoining).");
  });

  it("is whom it does not reach when it is cut off, and not that the others have no quorum", () => {
    const cutOff = view(null, -1, up("a"), away("b"), away("c"));
    expect(quorumState(cutOff)).toBe("outOfReach");
    expect(quorumText(cutOff)).toBe(
      "No leader can be reached from here: b (unreachable), c (unreachable); 2 of 3 coordinators are needed.",
    );
    expect(quorumState(view(null, -1, up("a"), away("b"), tried("c")))).toBe("connecting");
    expect(quorumState(view(null, -1, up("a"), { ...up("b"), role: "halted" }, away("c")))).toBe(
      "outOfReach",
    );
  });
});
