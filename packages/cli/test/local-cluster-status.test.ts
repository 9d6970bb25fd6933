/** What `cluster up` says of a cluster that does not come up. */
import type { ClusterSummary } from "fanfold";
import { describe, expect, it } from "vitest";
import {
  type Answer,
  codeOf,
  endedError,
  lastWords,
  leadersView,
  missingWorkersText,
  noLeaderText,
  refusalByAll,
} from "../src/local-cluster/local-cluster-status.js";

type ReplicaView = ClusterSummary["replicas"][number];

function answer(name: string, problems: Readonly<Record<string, string>>, role: ReplicaView["role"]): Answer {
  const replicas = ["a", "b", "c"].map((id): ReplicaView => {
    const problem = problems[id] ?? null;
    const own = id === name ? role : "unknown";
    return { id, url: `ws://${id}`, role: own, reachable: problem === null, problem, decidedIndex: null };
  });
  const view = { leader: null, isLeader: role === "leader", replicas, workers: [] };
  return { name, view: view as unknown as ClusterSummary, error: "" };
}

describe("a cluster that does not come up", () => {
  it("is told of replica by replica while nobody leads", () => {
    const answers = [
      answer("a", { b: "refuses: the lists of peers differ" }, "follower"),
      answer("b", {}, "preparing"),
      { name: "c", view: undefined, error: "connect ECONNREFUSED" },
    ];
    expect(leadersView(answers)).toBeUndefined();
    expect(noLeaderText(answers)).toBe(
      "no leader yet: a (follower) reports b: refuses: the lists of peers differ; b (preparing) reaches all others; c does not answer: connect ECONNREFUSED",
    );
  });

  it("is not waited for when all its coordinators turn the command away", () => {
    const other = "ws://a runs another version of Fanfold: protocol 1 there, protocol 2 here.";
    const answers = ["a", "b"].map((name): Answer => {
      return { name, view: undefined, error: other, code: "PROTOCOL_MISMATCH" };
    });
    expect(refusalByAll(answers)).toMatchObject({
      code: "PROTOCOL_MISMATCH",
      message: expect.stringMatching(
        /protocol 2 here\. Processes of another build are still running\. Restart .*cluster down/,
      ),
    });
    expect(refusalByAll([...answers, answer("c", {}, "follower")])).toBeUndefined();
    expect(refusalByAll([])).toBeUndefined();
  });

  it("names the workers that have not joined, with the last that each wrote", () => {
    const answers = [answer("a", {}, "leader")];
    const view = leadersView(answers);
    if (view === undefined) throw new Error("a leads");
    const workers = [
      { name: "w1", words: "worker is connecting" },
      { name: "w2", words: "UNAUTHORIZED: the token is refused" },
    ];
    const joined = { ...view, leader: "a", workers: [{ name: "w1" }] } as unknown as ClusterSummary;
    expect(missingWorkersText(joined, workers)).toBe("waiting for w2 (UNAUTHORIZED: the token is refused)");
  });
});

describe("a process that has ended", () => {
  it.each([
    [
      "the error it ended with",
      '{"msg":"starting"}\nerror DISK_FULL: no room.\n    at user.ts:3\n',
      "error DISK_FULL: no room.",
    ],
    [
      "the message of its last line",
      '{"msg":"one"}\n{"level":30,"msg":"coordinator is shutting down"}\n',
      "coordinator is shutting down",
    ],
    ["its last line as it is", "Killed\n", "Killed"],
    ["nothing, where it wrote nothing", "", ""],
  ])("is told of with %s", (_what, log, words) => {
    expect(lastWords(log)).toBe(words);
  });

  it("gives the error its code, and all that ended are named", () => {
    const ended = [
      { name: "a", words: "", log: "/logs/a.log" },
      { name: "b", words: "error FORMAT_UNSUPPORTED: format 9.", log: "/logs/b.log" },
    ];
    expect(endedError(ended)).toMatchObject({
      code: "FORMAT_UNSUPPORTED",
      message:
        "a has ended: no output (/logs/a.log)\nb has ended: error FORMAT_UNSUPPORTED: format 9. (/logs/b.log)",
    });
    expect(endedError(ended.slice(0, 1)).code).toBe("NO_COORDINATOR");
    expect(codeOf("error NO_SUCH_CODE: what")).toBeUndefined();
  });
});
