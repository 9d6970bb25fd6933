import { expect, it } from "vitest";
import { joinAddress } from "../src/admin/invitations.js";

it("names the leader in an invitation, or a reachable coordinator while there is none", () => {
  const replicas = ["a", "b", "c"].map((id) => ({
    id,
    url: `wss://${id}:7100`,
    role: "follower" as const,
    reachable: id !== "a",
    problem: null,
    decidedIndex: 1,
  }));
  expect(joinAddress({ replicas, leader: "c" })).toBe("c:7100");
  expect(joinAddress({ replicas, leader: null })).toBe("b:7100");
});
