import type { ErrorReport, Plan, Stage } from "@fanfold/job";
import { describe, expect, it } from "vitest";
import { type Command, type JobRecord, JobTable } from "../src/index.js";
import { digest, from, reader } from "./plans.js";
import { loadOf, spec, withStage } from "./specs.js";
import {
  after,
  type CommandOf,
  cancel,
  decision,
  type Failing,
  failed,
  failure,
  finished,
  id,
  jobId,
  listed,
  outcome,
  pause,
  planned,
  submitted,
  tableOf,
  theJob,
  warningsOf,
} from "./table-commands.js";

describe("a refused plan", () => {
  const [map, reduce] = spec(1, 1).plan.stages as [Stage, Stage];
  const messageOf = (plan: Plan) => new JobTable().refusalOf({ ...spec(1, 1), plan })?.message;

  it("has too few or too many stages, or no output", () => {
    const stages = [map, ...Array.from({ length: 1_000 }, (_, n) => ({ ...reduce, id: n + 1 }))];
    expect(messageOf({ stages: stages.slice(0, 1_000) })).toBeUndefined();
    expect(messageOf({ stages, digest })).toBe(
      "a plan has 1 to 1000 stages, not 1001; a loop adds stages for each round, so use fewer rounds",
    );
    expect(messageOf({ stages: [] })).toBe("a plan has 1 to 1000 stages, not 0");
    expect(messageOf({ stages: [map] })).toBe("no stage of the plan produces output");
  });

  it.each<Partial<Stage>>([
    { after: [0, 2] },
    { after: [0, -1] },
    { after: [0, 0.5] },
    { unless: 1 },
    { values: [from(1)], after: [0, 1] },
    { values: [from(9)] },
    { values: [{ from: [] }] },
    { output: { type: "boundaries", to: 1, sampleRecordsMax: 1 } },
    { output: { type: "boundaries", to: 9, sampleRecordsMax: 1 } },
  ])("names its stage with %j", (more) => {
    expect(messageOf({ stages: [map, reduce, { ...reader(2, [from(0)]), ...more }] })).toBe(
      "stage 2 of the plan does not fit the others",
    );
  });
});

describe("the listing of the input", () => {
  it("fails a job with more than a million partitions", () => {
    const errorWith = (partitions: number) =>
      theJob(after(submitted(spec(1, 1)), listed({ partitions, isLast: false }))).error;
    expect(errorWith(1_000_000)).toBeUndefined();
    expect(errorWith(1_000_001)).toEqual({
      code: "LIMIT_EXCEEDED",
      message: "the job has more than 1000000 splits or partitions",
    });
  });

  it("leaves a paused job paused, and drops the basis of an earlier run", () => {
    const job = theJob(after(submitted(spec(1, 1, { options: { basis: loadOf(1) } })), pause, listed()));
    expect([job.state, job.isPlanned, job.spec]).toEqual(["paused", true, spec(1, 1)]);
  });

  it("ends a load without new files at once, and fails it if its warnings forbid that", () => {
    const loading = { name: "l", reload: [], checks: ["some"] };
    const idle = (failOnWarnings: boolean) =>
      theJob(
        after(
          submitted(spec(1, 1, { out: "/out", options: { loading, failOnWarnings } })),
          listed({ basis: loadOf(0) }),
        ),
      );
    expect(idle(false)).toMatchObject({
      state: "succeeded",
      manifest: { out: "/out", files: [] },
      allWarnings: [{ code: "INPUT_EMPTY" }],
    });
    expect(idle(true)).toMatchObject({
      state: "failed",
      isPlanned: false,
      error: { code: "DOUBTFUL_RESULT" },
    });
  });
});

describe("a job that must fail on warnings", () => {
  const warnings = [{ code: "INPUT_EMPTY", text: "empty" }];
  const strict = spec(1, 0, { options: { failOnWarnings: true } });

  it("fails for those of the client once it is planned, and for those of a task", () => {
    const table = submitted({ ...strict, warnings: ["doubt"] });
    expect([theJob(table).state, theJob(after(table, listed())).state, table.apply(pause)]).toEqual([
      "pending",
      "failed",
      [],
    ]);
    expect(theJob(after(planned(strict, 1, 0), finished(0, 0, { result: { warnings } }))).error?.code).toBe(
      "DOUBTFUL_RESULT",
    );
  });

  it("goes on at a code that has become advice, unless an earlier release has submitted it", () => {
    const stateOf = (release: number) =>
      theJob(
        after(
          planned({ ...spec(2, 0, { options: strict.options }), release }, 2, 0),
          finished(0, 0, { result: { warnings } }),
        ),
      ).state;
    expect([stateOf(14), stateOf(15)]).toEqual(["failed", "running"]);
  });

  it("goes on if it was submitted without the option, as earlier releases did", () => {
    const result = { warnings: [{ code: "FIELD_MISSING", text: "none" }] };
    expect(theJob(after(planned(spec(2, 0), 2, 0), finished(0, 0, { result }))).state).toBe("running");
  });

  it("goes on once its commit is decided", () => {
    const table = after(planned(strict, 0, 0), ...decision(), {
      type: "participantCommitted",
      jobId,
      participant: 0,
      atMs: 1,
      warnings,
    });
    expect([theJob(table).state, warningsOf(table)]).toEqual(["committing", ["INPUT_EMPTY: empty"]]);
  });
});

it.each([
  [7_200_000, [], "2h: it was still running"],
  [90_000, [pause], "90s: it was paused"],
  [1_500, [], "1500ms: it was still running"],
])("a job that misses a deadline of %i ms says what it was doing", (deadlineMs, commands, text) => {
  const job = theJob(
    after(tableOf(1, 0, { deadlineMs }), ...commands, { type: "jobOverdue", jobId, atMs: 5 }),
  );
  expect(job.error).toEqual({
    code: "DEADLINE_EXCEEDED",
    message: `the job has not ended within its deadline of ${text}`,
    details: { deadlineMs },
  });
});

describe("two stages that have run the same step", () => {
  function compared(type: string, isSkipping: boolean): JobRecord {
    const seen = (count: number) => ({ observed: { [JSON.stringify({ step: "s", type, id: 1 })]: count } });
    const skipped = { count: Number(isSkipping), first: [] };
    return theJob(
      after(
        tableOf(1, 1, { skipBadRecords: 1 }),
        finished(0, 0, { result: { ...seen(5), skipped } }),
        finished(1, 0, { result: seen(6) }),
      ),
    );
  }

  it("fail the job if they count other rows, unless records were skipped", () => {
    expect([compared("rows", false).error?.details, compared("rows", true).state]).toEqual([
      { reason: "notDeterministic" },
      "running",
    ]);
  });

  it("warn if only their hashes differ, unless records were skipped", () => {
    expect([compared("hashes", false).allWarnings, compared("hashes", true).allWarnings]).toMatchObject([
      [{ code: "NOT_DETERMINISTIC" }],
      [],
    ]);
  });
});

describe("the error of a task", () => {
  const at = (details: NonNullable<ErrorReport["details"]>, message = "boom") => ({
    error: { ...outcome, message, details },
  });
  function errorAfter(table: JobTable, ...failures: Partial<Failing>[]): ErrorReport | undefined {
    return theJob(after(table, ...failures.map((each, n) => failed(0, 0, n + 1, each)))).error;
  }

  it.each<[string, string, Partial<Failing>[]]>([
    ["unknown", "once (last on worker w1)", [{}]],
    ["machine", "2 times, each time on worker w1, though other tasks succeeded", [{}, at({ key: "a" })]],
    ["unknown", "2 times (last on worker w2)", [at({ key: "a" }), { ...at({ key: "b" }), workerId: "w2" }]],
    [
      "unknown",
      "2 times (last on worker w2)",
      [at({ path: "/in" }), { ...at({ path: "/in" }), workerId: "w2" }],
    ],
    ["unknown", "2 times (last on worker w2)", [at({ offset: 1 }), { ...at({ offset: 1 }), workerId: "w2" }]],
    ["dataOrCode", "2 times, each time at the same record", [at({ key: "a" }), at({ key: "a" })]],
  ])("has the cause %s if it failed %s, apart from failed fetches", (cause, text, failures) => {
    const table = after(tableOf(2, 1, { maxAttempts: failures.length }), finished(0, 1));
    expect(errorAfter(table, { kind: "fetchFailed", workerId: "w9" }, ...failures)).toMatchObject({
      message: `map task 0 failed ${text}: boom`,
      details: { cause },
    });
  });

  it.each([
    [{}, "boom", "dataOrCode", "each time with the same error"],
    [{}, "bang", "machine", "each time on worker w1"],
    [{ ignoresRepeats: true }, "boom", "machine", "each time on worker w1"],
  ])(
    "at no known record, logged with %j, has after boom and %s the cause %s",
    (flag, second, cause, text) => {
      const failures = ["boom", second].map((message, n) => ({
        ...failed(0, 0, n + 1, at({ retry: "atOnce" }, message)),
        ...flag,
      }));
      const table = after(tableOf(2, 1, { maxAttempts: 2 }), finished(0, 1), ...(failures as Command[]));
      expect(theJob(table).error).toMatchObject({
        message: expect.stringContaining(text),
        details: { cause },
      });
    },
  );

  it("comes at the fourth logged exit at one record, as in the logs of all releases", () => {
    const exits = Array.from({ length: 4 }, () => ({ ...at({ key: "a" }), kind: "exited" as const }));
    expect(errorAfter(tableOf(2, 1, { maxAttempts: 20 }), ...exits)?.details?.["tries"]).toBe(4);
  });

  it("does not blame the machine while no task has succeeded", () => {
    expect(errorAfter(tableOf(2, 1, { maxAttempts: 2 }), {}, {})?.details?.["cause"]).toBe("unknown");
  });

  it("names the step, and the worker whose input has changed", () => {
    const error = { code: "INPUT_CHANGED", message: "shorter", details: { retry: "never" } } as const;
    expect(errorAfter(planned(withStage(spec(1, 0), 0, { name: "read" }), 1, 0), { error })).toMatchObject({
      message: 'task 0 of "read" failed on worker w1: shorter',
      details: { step: "read" },
    });
  });

  it("ends the job at once if a check has failed", () => {
    const error = { code: "CHECK_FAILED", message: "no ids" } as const;
    expect(errorAfter(tableOf(1, 0), { error })).toEqual(error);
  });

  it("counts as repeated although its addresses differ, or its text after 500 characters", () => {
    const errorOf = (...texts: string[]) =>
      errorAfter(tableOf(1, 0), ...texts.map((text) => at({ retry: "once" }, text)));
    expect(errorOf("at 0xab12cd", "at 7")?.details?.["tries"]).toBe(2);
    expect(errorOf(`${"x".repeat(500)}y`, `${"x".repeat(500)}z`)?.details?.["tries"]).toBe(2);
    expect(errorOf("bad", "dead")).toBeUndefined();
  });

  it("is not final after three tries of a record on one worker, whatever fetches have failed", () => {
    const same = at({ key: "a" });
    expect(errorAfter(tableOf(1, 0), { kind: "fetchFailed" }, same, same, same)).toBeUndefined();
  });

  it("is shortened in the task's history and in the job", () => {
    const long = "x".repeat(9_000);
    const table = tableOf(1, 0);
    errorAfter(table, at({ key: long }, long), at({ path: long, offset: 7 }));
    expect(theJob(table).stages[0]!.failures.get(0)).toMatchObject([
      { message: "x".repeat(500), record: `key ${"x".repeat(496)}` },
      { record: `${"x".repeat(493)} byte 7` },
    ]);
    const { error } = theJob(after(table, { ...failure, error: { ...outcome, message: long, stack: long } }));
    expect([error?.message.length, error?.stack?.length]).toEqual([8_192, 8_192]);
  });

  it("makes the next attempt trace its records only if the record is unknown", () => {
    const table = after(
      tableOf(1, 0),
      failed(0, 0, 1, at({ key: "a" })),
      failed(0, 0, 2, { kind: "fetchFailed" }),
    );
    expect(theJob(table).stages[0]!.hasUntoldFailure(0)).toBe(false);
    expect(theJob(after(table, failed(0, 0, 3))).stages[0]!.hasUntoldFailure(0)).toBe(true);
  });

  it("counts again for the same attempt number of another leader", () => {
    expect(
      errorAfter(tableOf(1, 0, { maxAttempts: 2 }), {}, { attempt: id(0, 0, 1, 2) })?.details?.["tries"],
    ).toBe(2);
  });
});

describe("a failed job", () => {
  const options = { keepMs: 1 };
  const withSink = spec(1, 0, { out: "/out", sinks: ["audit"], options });
  const [begin] = decision() as [Command];

  it("keeps its results only if it was planned, and its publication can be repeated", () => {
    const isKept = (table: JobTable, ...commands: Command[]) =>
      theJob(after(table, ...commands, failure)).isKept;
    expect([isKept(planned(withSink, 0, 0)), isKept(tableOf(0, 0, options), begin)]).toEqual([true, true]);
    expect([
      isKept(submitted(withSink)),
      isKept(planned(withSink, 0, 0), begin),
      isKept(tableOf(0, 0, options), ...decision()),
    ]).toEqual([false, false, false]);
  });

  it("aborts a sink once, and only if it was asked to prepare", () => {
    const aborted: Command = { type: "participantAborted", jobId, participant: 1, atMs: 1 };
    expect(after(planned(withSink, 0, 0), failure).apply(aborted)).toEqual([]);
    const table = after(planned(withSink, 0, 0), begin);
    expect([table.apply(aborted), after(table, failure).apply(aborted), table.apply(aborted)]).toEqual([
      [],
      [{ type: "participantChanged", jobId, participant: 1 }],
      [],
    ]);
  });

  it("takes no further result or failure", () => {
    const table = after(tableOf(1, 0, options), failure);
    expect([finished(0, 0), failed(0, 0, 1), pause].flatMap((command) => table.apply(command))).toMatchObject(
      [{ type: "attemptRefused", reason: "jobOver" }, { type: "failureRecorded" }],
    );
  });
});

it("a vote counts once, and only while the job prepares", () => {
  const [begin, vote] = decision() as [Command, CommandOf<"participantPrepared">];
  const table = tableOf(0, 0);
  expect(
    [vote, begin, { ...vote, participant: 1 }, vote, vote].map((command) => table.apply(command).length),
  ).toEqual([0, 1, 0, 1, 0]);
});

it("a cluster takes 10,000 unfinished jobs", () => {
  const [table, given] = [after(tableOf(1, 0), cancel), spec(1, 0)];
  for (let n = 1; n <= 10_000; n++)
    table.apply({ type: "jobSubmitted", jobId: `j${n}`, spec: given, atMs: 1 });
  expect([table.job("j10000")?.state, table.refusalOf(given)]).toEqual([
    "pending",
    { code: "LIMIT_EXCEEDED", message: "the limit of 10000 unfinished jobs has been reached" },
  ]);
});
