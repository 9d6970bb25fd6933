import { expect, test } from "vitest";
import { clusterEventTypes } from "../../protocol/src/schemas/cluster-events.js";
import { withType } from "../src/http/event-types.js";

test.each([
  ["reignBegan", "", "leaderChanged"],
  ["submitted", "", "jobSubmitted"],
  ["job failed", "", "jobFailed"],
  ["job committing", "the job is committing: its output is being published", "jobCommitDecided"],
  ["attempt fetchFailed", "", "attemptFetchFailed"],
  ["workerLeft", "", "workerLeft"],
])("an event of the kind %s keeps it, and has the type that the command prints", (kind, text, type) => {
  expect(withType({ id: "1.0", atMs: 0, kind, level: "info", jobId: null, text })).toMatchObject({
    kind,
    type,
  });
  expect(clusterEventTypes).toContain(type);
});
