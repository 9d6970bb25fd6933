/** The plan of a job as a graph and as tables: a row per step, per async step, and per round that has begun. */
import { bytesText } from "@fanfold/history";
import type { JobSummary, StageSummary } from "@fanfold/scheduler";
import type { ComponentChildren, JSX } from "preact";
import { useMemo } from "preact/hooks";
import { PlanGraph } from "../charts/plan-graph.js";
import { countText, durationText } from "../figures.js";
import { attempts, attemptsChanged } from "../live/news.js";
import { type Column, DataTable, figureColumn } from "../parts/data-table.js";
import { type FoldedPlan, hasBegun, type Loop, loopProgress, type Step } from "../parts/plan-steps.js";
import { Section } from "../parts/section.js";
import { stageSkews } from "../parts/stage-skews.js";
import { Swatch } from "../parts/swatch.js";
import { hrefOf } from "../place.js";

interface PlanProps {
  readonly job: JobSummary;
  readonly folded: FoldedPlan;
}

/** A row of a table sums the stages that have begun. */
interface Row {
  readonly stages: readonly StageSummary[];
}

interface StepRow extends Row {
  readonly step: Step;
}

/**
 * Shows the plan. `children` go between the graph and the tables, where their changing height does not move
 * the graph.
 */
export function Plan({
  job,
  folded,
  children,
}: PlanProps & { readonly children: ComponentChildren }): JSX.Element {
  const skews = useMemo(() => stageSkews(attempts), [attemptsChanged.value]);
  const rows = folded.steps
    .map((step) => ({ step, stages: step.stages.map((id) => job.stages[id]).filter(hasBegun) }))
    .filter(({ stages }) => stages.length > 0);
  const hasSideValues = folded.steps.some(
    ({ sources, joins }) => joins.size > 0 || [...sources.values()].includes(true),
  );
  const calling = rows.filter(({ stages }) => stages.some(({ calls }) => calls !== undefined));
  return (
    <>
      <Section
        title="Plan"
        note={`Click a step for its task durations and skew.${hasSideValues ? " Dashed arrows carry side values, broadcast tables and sort samples." : ""}`}
      >
        <PlanGraph job={job} folded={folded} skews={skews} />
      </Section>
      {children}
      {calling.length > 0 && (
        <Section
          title="Async steps"
          note="Counts of rows. Cached results come from an earlier run or from an equal row."
        >
          <DataTable
            caption="Async steps"
            columns={[stepColumn(job), ...callColumns]}
            rows={calling}
            keyOf={({ step }) => step.id}
          />
        </Section>
      )}
      <Section
        title="Steps"
        note={folded.loops.length > 0 ? "The steps of a loop are summed over its rounds so far." : undefined}
      >
        <DataTable
          caption="Steps"
          columns={[stepColumn(job), ...sumColumns(job)]}
          rows={rows}
          keyOf={({ step }) => step.id}
          empty={
            job.stages.length === 0 && job.times.finishedMs === null
              ? "The input is being listed."
              : "No step has started."
          }
        />
        {folded.loops.map((loop) => (
          <Rounds key={loop.name} job={job} folded={folded} loop={loop} />
        ))}
      </Section>
    </>
  );
}

function stepColumn(job: JobSummary): Column<StepRow> {
  return {
    name: "Step",
    show: ({ step, stages }) => (
      <>
        <a class="step-name" href={hrefOf(["jobs", job.id, "stages", stages.at(-1)?.id ?? 0])}>
          <Swatch step={step} />
          {step.fullName}
        </a>
        {stages[0]?.within !== undefined && step.loop === undefined && (
          <span class="note"> with {stages[0].within.map((name) => `"${name}"`).join(", ")}</span>
        )}
      </>
    ),
    sort: ({ step }) => step.id,
  };
}

function sumOf(of: (stage: StageSummary) => number | undefined): (row: Row) => number {
  return ({ stages }) => stages.reduce((sum, stage) => sum + (of(stage) ?? 0), 0);
}

const callColumns: readonly Column<Row>[] = [
  figureColumn(
    "Called",
    sumOf(({ calls }) => calls?.called),
  ),
  figureColumn(
    "Cached",
    sumOf(({ calls }) => calls?.cached),
  ),
  figureColumn(
    "Retries",
    sumOf(({ calls }) => calls?.retried),
  ),
  figureColumn(
    "Rows per second now",
    sumOf(({ running, recordsInPerSecond }) => (running > 0 ? recordsInPerSecond : 0)),
  ),
];

/** Returns the table columns that sum a row's stages. Columns that would be all zeros are left out. */
function sumColumns(job: JobSummary): Column<Row>[] {
  const [done, tasks] = [sumOf((stage) => stage.done), sumOf((stage) => stage.tasks)];
  const counts = [
    figureColumn(
      "Running",
      sumOf(({ running }) => running),
    ),
    figureColumn(
      "Failed",
      sumOf(({ failed }) => failed),
    ),
    figureColumn(
      "Lost",
      sumOf(({ lost }) => lost),
    ),
    figureColumn(
      "Backups running",
      sumOf(({ backups }) => backups),
    ),
    figureColumn(
      "Backups won",
      sumOf(({ backupsWon }) => backupsWon),
    ),
  ];
  return [
    { ...figureColumn("Tasks", tasks), show: (row) => `${countText(done(row))} / ${countText(tasks(row))}` },
    ...counts.filter(
      ({ name, sort }) => sort?.(job) !== 0 || (name === "Running" && job.times.finishedMs === null),
    ),
    figureColumn(
      "Records in",
      sumOf(({ recordsIn }) => recordsIn),
    ),
    figureColumn(
      "Bytes in",
      sumOf(({ bytesIn }) => bytesIn),
      bytesText,
    ),
    figureColumn(
      "Records out",
      sumOf(({ recordsOut }) => recordsOut),
    ),
    figureColumn(
      "Bytes out",
      sumOf(({ bytesOut }) => bytesOut),
      bytesText,
    ),
    figureColumn("Duration", (row) => activeMs(row, job.times.finishedMs ?? Date.now()), durationText),
  ];
}

/** Returns the time in which at least one of the stages was under way. */
function activeMs({ stages }: Row, nowMs: number): number {
  let [sum, untilMs] = [0, 0];
  for (const { startedMs, finishedMs } of stages.toSorted((a, b) => a.startedMs! - b.startedMs!)) {
    const endMs = finishedMs ?? nowMs;
    sum += Math.max(0, endMs - Math.max(untilMs, startedMs!));
    untilMs = Math.max(untilMs, endMs);
  }
  return sum;
}

function Rounds({ job, folded, loop }: PlanProps & { readonly loop: Loop }): JSX.Element | null {
  const { round: current, text } = loopProgress(loop, folded, job.stages);
  if (current === 0) return null;
  const rows = Array.from({ length: current }, (_, i) => ({ round: i + 1, stages: [] as StageSummary[] }));
  for (const id of loop.steps.flatMap(({ stages }) => stages)) {
    const stage = job.stages[id];
    if (hasBegun(stage)) rows[folded.roundOf[id]! - 1]?.stages.push(stage);
  }
  const links: Column<Row> = {
    name: "Steps",
    show: ({ stages }) => (
      <span class="round-steps">
        {stages.map(({ id }) => (
          <a key={id} class="step-name" href={hrefOf(["jobs", job.id, "stages", id])}>
            <Swatch step={folded.stepOf[id]!} />
            {folded.stepOf[id]!.name}
          </a>
        ))}
      </span>
    ),
  };
  return (
    <details class="rounds">
      <summary>
        Rounds of {loop.name} <span class="note">({text})</span>
      </summary>
      <DataTable<(typeof rows)[number]>
        caption={`Rounds of ${loop.name}`}
        columns={[figureColumn("Round", ({ round }) => round), links, ...sumColumns(job)]}
        rows={rows.toReversed()}
        keyOf={({ round }) => round}
        pageRows={25}
      />
    </details>
  );
}
