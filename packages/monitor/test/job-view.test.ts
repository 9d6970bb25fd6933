/** What the page is told of a job that was submitted. */
import { defineFormat, type InputSpec, loggedReader } from "@fanfold/job";
import { expect, it } from "vitest";
import { Query } from "../src/http/query.js";
import { findRoute } from "../src/http/routes.js";
import { type ViewSources, viewOf } from "../src/http/views.js";

const own = defineFormat({ name: "logbook", read: () => [] });

async function specOf(reader: InputSpec, options: object): Promise<unknown> {
  const spec = { bundle: "0", inputs: [], reader: loggedReader(reader), options, plan: { stages: [] } };
  const record = { spec, splits: [], partitions: 0, isFinished: false };
  const sources: unknown = { job: () => ({}), record: () => record, history: { job: () => undefined } };
  const found = findRoute("GET", "/v1/jobs/j1");
  if (typeof found !== "object") throw new Error("there is no such route");
  return await viewOf(found, new Query(""), sources as ViewSources);
}

it("names a format of the job's own, and how often a task is tried", async () => {
  expect(await specOf(own.reader, {})).toMatchObject({ spec: { reader: "logbook", tries: 4 } });
  expect(await specOf(own.reader, { maxAttempts: 1 })).toMatchObject({ spec: { tries: 1 } });
});
