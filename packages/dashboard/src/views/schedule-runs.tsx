/** The runs of one schedule, as a chart and a table. */
import { type JobResult, type RunResults, runNotes } from "@fanfold/history";
import type { RunSummary } from "@fanfold/scheduler";
import type { JSX } from "preact";
import { countText, durationText, timeText } from "../figures.js";
import { Badge } from "../parts/badge.js";
import { type Column, DataTable, figureColumn } from "../parts/data-table.js";
import { Section } from "../parts/section.js";
import { hrefOf } from "../place.js";

interface Run extends RunSummary {
  readonly result: JobResult;
}

interface RunsProps {
  /** Newest first. */
  readonly runs: readonly RunSummary[];
  readonly results: RunResults;
}

const columns: readonly Column<Run>[] = [
  {
    name: "Due",
    show: ({ jobId, dueMs, period }) => (
      <a class="nowrap" href={hrefOf(["jobs", jobId])} title={jobId}>
        {period ?? timeText(dueMs)}
      </a>
    ),
    sort: ({ dueMs }) => dueMs,
  },
  { name: "Result", show: (run) => <Badge state={run.result} />, sort: (run) => run.result },
  figureColumn("Duration", ({ durationMs }) => durationMs ?? -1, orDash(durationText)),
  figureColumn("New files", ({ newFiles }) => newFiles ?? -1, orDash(countText)),
  figureColumn("Rows out", ({ rows }) => rows),
  figureColumn("Files out", ({ files }) => files),
  {
    name: "Notes",
    show: (run) => <div class="run-notes">{runNotes(run).join("\n") || "–"}</div>,
  },
];

function orDash(text: (value: number) => string): (value: number) => string {
  return (value) => (value < 0 ? "–" : text(value));
}

export function ScheduleRuns({ runs: given, results }: RunsProps): JSX.Element {
  const runs = given.map((run): Run => ({ ...run, result: results[run.jobId] ?? run.state }));
  const ended = runs.filter(({ durationMs }) => durationMs !== null);
  return (
    <Section title="Runs">
      {ended.length > 0 && <RunChart runs={ended} />}
      <DataTable
        caption="Runs"
        columns={columns}
        rows={runs}
        keyOf={({ jobId }) => jobId}
        empty="No runs yet."
      />
    </Section>
  );
}

/** A run that fails at once must still be visible. */
const barPercentMin = 4;
/** Keeps the bars of a few runs narrow. */
const slotsMin = 30;

function RunChart({ runs }: { readonly runs: readonly Run[] }): JSX.Element {
  const longestMs = Math.max(1, ...runs.map(({ durationMs }) => durationMs!));
  const caption = `Durations since ${runs.at(-1)!.period ?? timeText(runs.at(-1)!.dueMs)}, up to ${durationText(longestMs)}`;
  return (
    <figure class="histogram run-chart">
      <figcaption>{caption}</figcaption>
      <svg
        viewBox={`0 0 ${Math.max(slotsMin, runs.length)} 100`}
        preserveAspectRatio="none"
        role="img"
        aria-label={caption}
      >
        {runs.toReversed().map((run, at) => {
          const height = Math.max(barPercentMin, (100 * run.durationMs!) / longestMs);
          return (
            <rect
              key={run.jobId}
              data-result={run.result}
              x={at}
              y={100 - height}
              width="0.85"
              height={height}
            >
              <title>{`${run.period ?? timeText(run.dueMs)}: ${run.result}, ${durationText(run.durationMs!)}`}</title>
            </rect>
          );
        })}
      </svg>
    </figure>
  );
}
