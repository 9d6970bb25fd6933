/** The edges of single-decree Paxos. `paper.test.ts` has its main course. */
import { expect, it } from "vitest";
import {
  type Ballot,
  newAcceptor,
  newLearner,
  onAccept,
  onPrepare,
  onPromise,
  onVote,
  propose,
  valueToPropose,
} from "../src/index.js";
import { ballot } from "./solo.js";

const abc = ["a", "b", "c"];
const promise = (from: string, ballot: Ballot) =>
  ({ type: "promise", from, ballot, accepted: undefined }) as const;
const vote = (from: string, ballot: Ballot) => ({ type: "accepted", from, ballot, value: "v" }) as const;
const uncounted = [
  ["a", ballot(2)],
  ["stranger", ballot(2)],
  ["b", ballot(1)],
  ["b", ballot(3)],
] as const;

it.each(uncounted)("after a's promise for 2, that of %s for %j does not make a majority", (from, other) => {
  const start = propose(ballot(2), "v", abc);
  expect(start.message).toEqual({ type: "prepare", ballot: ballot(2) });
  const { proposer, message } = onPromise(
    onPromise(start.proposer, promise("a", ballot(2))).proposer,
    promise(from, other),
  );
  expect(message).toBeUndefined();
  const asked = onPromise(proposer, promise("b", ballot(2)));
  expect(asked.message).toEqual({ type: "accept", ballot: ballot(2), value: "v" });
  expect(onPromise(asked.proposer, promise("c", ballot(2))).message).toBeUndefined();
});

it.each(uncounted)("after a's vote in 2, that of %s in %j does not choose", (from, other) => {
  const learner = [vote("c", ballot(0)), vote("a", ballot(2)), vote(from, other)].reduce(
    onVote<string>,
    newLearner<string>(abc),
  );
  expect(learner.chosen).toBeUndefined();
  expect([vote("b", ballot(2)), vote("c", ballot(9))].reduce(onVote<string>, learner).chosen).toEqual({
    ballot: ballot(2),
    value: "v",
  });
});

it("a vote is also a promise, and the next promise reports it", () => {
  const { acceptor, reply } = onAccept(newAcceptor<string>("a"), {
    type: "accept",
    ballot: ballot(2),
    value: "v",
  });
  expect(reply).toEqual(vote("a", ballot(2)));
  expect(onPrepare(acceptor, { type: "prepare", ballot: ballot(1) })).toEqual({ acceptor });
  expect(onPrepare(acceptor, { type: "prepare", ballot: ballot(2) }).reply).toEqual({
    ...promise("a", ballot(2)),
    accepted: { ballot: ballot(2), value: "v" },
  });
});

it("the latest vote is proposed, wherever it stands among the promises", () => {
  const promises = [1, 3, 2].map((round) => ({
    ...promise("a", ballot(4)),
    accepted: { ballot: ballot(round), value: round },
  }));
  expect(valueToPropose(promises, 0)).toBe(3);
});
