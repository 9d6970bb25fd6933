/** The task stream of a job, and its attempts as a table. */
import { bytesText, type NamedStage, taskName } from "@fanfold/history";
import type { JobView } from "@fanfold/protocol";
import { type Signal, useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { TaskStream } from "../charts/task-stream.js";
import { countText, durationText } from "../figures.js";
import { attempts, attemptsChanged } from "../live/news.js";
import { Badge } from "../parts/badge.js";
import { type Column, DataTable, figureColumn } from "../parts/data-table.js";
import { isOver } from "../parts/job-figures.js";
import { JsonTwin } from "../parts/json-twin.js";
import type { FoldedPlan, Step } from "../parts/plan-steps.js";
import { Empty, Section } from "../parts/section.js";
import { Swatch } from "../parts/swatch.js";
import { hrefOf } from "../place.js";
import { JobFrame } from "./job-head.js";

const stateLegend = [
  ["running", "running"],
  ["bad", "failed"],
  ["warn", "lost or fetch failed"],
  ["spare", "stopped or not needed"],
] as const;

/** The maximum number of rows in the table. */
const tableRowsMax = 2_000;

export function Stream({ jobId }: { readonly jobId: string }): JSX.Element {
  return <JobFrame jobId={jobId}>{(view, folded) => <StreamBody view={view} folded={folded} />}</JobFrame>;
}

function Legend(props: {
  readonly steps: readonly Step[];
  readonly highlighted: Signal<number | undefined>;
}): JSX.Element {
  const { steps, highlighted } = props;
  return (
    <div class="stream-legend">
      <span class="legend-line steps">
        {steps.map((step) => (
          <button
            key={step.id}
            type="button"
            aria-pressed={highlighted.value === step.id}
            onClick={() => {
              highlighted.value = highlighted.value === step.id ? undefined : step.id;
            }}
          >
            <Swatch step={step} />
            {step.fullName}
          </button>
        ))}
      </span>
      <span class="legend-line">
        {stateLegend.map(([tone, name]) => (
          <span key={tone}>
            <i class={`swatch tone-${tone}`} aria-hidden="true" />
            {name}
          </span>
        ))}
      </span>
    </div>
  );
}

function StreamBody({ view, folded }: { readonly view: JobView; readonly folded: FoldedPlan }): JSX.Element {
  const { job, plan } = view;
  const picked = useSignal<number | undefined>(undefined);
  const highlighted = useSignal<number | undefined>(undefined);
  const has = attemptsChanged.value >= 0 && attempts.length > 0;
  return (
    <>
      <Section
        title="Task stream"
        note="Each bar is an attempt of a task. Click a bar for details, or a step to highlight it."
      >
        <Legend steps={folded.steps} highlighted={highlighted} />
        {has ? (
          <TaskStream
            folded={folded}
            highlighted={highlighted.value}
            isRunning={!isOver(job)}
            endMs={job.times.finishedMs ?? undefined}
            onPick={(row) => {
              picked.value = row;
            }}
          />
        ) : (
          <Empty>No task has started yet.</Empty>
        )}
        {attempts.unrecorded > 0 && (
          <p class="note">
            {countText(attempts.unrecorded)} more attempts are not shown, because the history is full.
          </p>
        )}
        <Picked row={picked.value} jobId={job.id} plan={plan} />
      </Section>
      <Section title="Attempts" note="Slowest first.">
        <AttemptTable folded={folded} />
      </Section>
      <JsonTwin path={`/v1/jobs/${job.id}/attempts?since=0&limit=200`} />
    </>
  );
}

function Picked({
  row,
  jobId,
  plan,
}: {
  readonly row: number | undefined;
  readonly jobId: string;
  readonly plan: readonly NamedStage[];
}): JSX.Element | null {
  if (row === undefined || row >= attempts.length) return null;
  const { stage, task, attempt, recordsIn, bytesIn, bytesOut, spilledBytes } = attempts.columns;
  const name = taskName(plan, stage[row] ?? 0, task[row] ?? 0);
  const logs = hrefOf(["jobs", jobId, "logs"], { task: name });
  return (
    <p class="picked" role="status">
      <Badge state={attempts.stateOf(row)} /> {name} attempt {attempt[row]} on {attempts.workerOf(row)},{" "}
      {durationText(durationOf(row))}: {countText(recordsIn[row] ?? 0)} records,{" "}
      {bytesText(bytesIn[row] ?? 0)} in, {bytesText(bytesOut[row] ?? 0)} out,{" "}
      {bytesText(spilledBytes[row] ?? 0)} spilled. <a href={logs}>Logs</a>
      {attempts.stateOf(row) === "running" && (
        <>
          {" · "}
          <a href={hrefOf(["jobs", jobId, "profile"], { task: name })}>Profile</a>
        </>
      )}
    </p>
  );
}

function durationOf(row: number): number {
  const { startMs, endMs } = attempts.columns;
  const end = Number.isNaN(endMs[row]!) ? Date.now() : endMs[row]!;
  return Math.max(0, end - (Number.isNaN(startMs[row]!) ? end : startMs[row]!));
}

/** Returns a table column for one of the store's columns. */
function storedColumn(
  name: string,
  field: "task" | "attempt" | "recordsIn" | "bytesIn" | "spilledBytes",
  text?: (value: number) => string,
): Column<number> {
  return figureColumn(name, (row) => attempts.columns[field][row] ?? 0, text);
}

const columns: readonly Column<number>[] = [
  storedColumn("Task", "task"),
  storedColumn("Attempt", "attempt"),
  {
    name: "State",
    show: (row) => <Badge state={attempts.stateOf(row)} />,
    sort: (row) => attempts.stateOf(row),
  },
  { name: "Worker", show: (row) => attempts.workerOf(row), sort: (row) => attempts.workerOf(row) },
  figureColumn("Duration", durationOf, durationText),
  storedColumn("Records in", "recordsIn"),
  storedColumn("Bytes in", "bytesIn", bytesText),
  storedColumn("Spilled", "spilledBytes", bytesText),
];

function AttemptTable({ folded: { stepOf, roundOf } }: { readonly folded: FoldedPlan }): JSX.Element {
  const stageOf = (row: number): number => attempts.columns.stage[row] ?? 0;
  const stage: Column<number> = {
    name: "Step",
    show: (row) => {
      const [step, round] = [stepOf[stageOf(row)], roundOf[stageOf(row)]];
      return (
        step && (
          <span class="step-name">
            <Swatch step={step} />
            {step.fullName}
            {round !== 0 && <span class="note">, round {round}</span>}
          </span>
        )
      );
    },
    sort: stageOf,
  };
  const rows = Array.from({ length: attemptsChanged.value < 0 ? 0 : attempts.length }, (_, row) => row);
  // Sort by duration, which is computed once per row.
  const tookMs = Float64Array.from(rows, durationOf);
  rows.sort((a, b) => tookMs[b]! - tookMs[a]!);
  return (
    <DataTable
      caption="Attempts"
      columns={[stage, ...columns]}
      rows={rows.slice(0, tableRowsMax)}
      keyOf={(row) => row}
      pageRows={25}
    />
  );
}
