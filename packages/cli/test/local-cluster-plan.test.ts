/** The file of a cluster on this machine, as this and other builds wrote it. */
import { describe, expect, it } from "vitest";
import { type ClusterPlan, decodePlan, encodePlan } from "../src/local-cluster/local-cluster-plan.js";

const plan: ClusterPlan = {
  coordinators: [{ name: "a", args: ["coordinator", "--id", "a"], url: "ws://127.0.0.1:7101", pid: 7 }],
  workers: [{ name: "w1", args: ["worker"] }],
};

describe("the plan of a cluster on this machine", () => {
  it("comes back as it was, and also from a build that did not name its format", () => {
    expect(decodePlan("plan", encodePlan(plan))).toEqual(plan);
    expect(decodePlan("plan", JSON.stringify(plan))).toEqual(plan);
  });

  it("of a newer build is refused by code, with its path", () => {
    const newer = JSON.stringify({ ...plan, format: 2 });
    expect(() => decodePlan("/state/cluster.json", newer)).toThrow(
      expect.objectContaining({
        code: "FORMAT_UNSUPPORTED",
        message: expect.stringMatching(
          /^\/state\/cluster.json .* has format 2, and this build reads format 1/,
        ),
      }),
    );
  });

  it.each([
    "",
    "null",
    "[]",
    "{}",
    '{"coordinators":[],"workers":[{"name":"w1"}]}',
    '{"coordinators":[7],"workers":[]}',
  ])("that is none is refused by code: %s", (text) => {
    expect(() => decodePlan("plan", text)).toThrow(expect.objectContaining({ code: "CONFIG_INVALID" }));
  });
});
