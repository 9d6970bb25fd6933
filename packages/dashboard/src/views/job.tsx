/** A job's summary: errors and warnings first, then its figures, plan, submission and output. */
import {
  bytesText,
  type HistoryEvent,
  inputTotals,
  jobReasons,
  replayCommand,
  reuseBySteps,
} from "@fanfold/history";
import { rowsBehind } from "@fanfold/job";
import type { JobSummary } from "@fanfold/scheduler";
import type { JSX } from "preact";
import { countText, durationText } from "../figures.js";
import { useData } from "../live/data.js";
import { cluster, events, workers } from "../live/news.js";
import { type Column, DataTable, figureColumn } from "../parts/data-table.js";
import { EventTable } from "../parts/event-table.js";
import { counted, elapsedMs, inputRate, isOver, taskTotals, userLine } from "../parts/job-figures.js";
import { JsonTwin } from "../parts/json-twin.js";
import { Section } from "../parts/section.js";
import { Tile, Tiles } from "../parts/tile.js";
import { Parameters, Submission } from "./job-details.js";
import { JobFrame } from "./job-head.js";
import { Plan } from "./job-plan.js";

export function Job({ jobId }: { readonly jobId: string }): JSX.Element {
  return (
    <JobFrame jobId={jobId}>
      {(view, folded) => (
        <>
          <Outcome job={view.job} />
          <Plan job={view.job} folded={folded}>
            <Waits job={view.job} />
          </Plan>
          <div class="columns">
            <Submission view={view} />
            <div class="stack">
              <Parameters job={view.job} />
              <Counters job={view.job} />
            </div>
          </div>
          <Outputs job={view.job} />
          <JsonTwin path={`/v1/jobs/${jobId}`} />
        </>
      )}
    </JobFrame>
  );
}

function Warnings({ job: { warnings, warningCodes } }: { readonly job: JobSummary }): JSX.Element | null {
  if (warnings === undefined) return null;
  return (
    <Section title="Warnings">
      <ul class="reasons">
        {warnings.map((text, n) => (
          <li key={text} class="warn">
            {text} {warningCodes && <code>{warningCodes[n]}</code>}
          </li>
        ))}
      </ul>
    </Section>
  );
}

const reuseColumns: readonly Column<readonly [step: string, text: string]>[] = [
  { name: "Step", show: ([step]) => step },
  { name: "Tasks", show: ([, text]) => text },
];

/** Shows how many tasks of an incremental run came from the cache, and why the others ran. */
function Reuse({ job }: { readonly job: JobSummary }): JSX.Element | null {
  const steps = reuseBySteps(job.stages);
  if (steps.length === 0) return null;
  return (
    <Section title="Reuse">
      <DataTable caption="Reuse" columns={reuseColumns} rows={steps} keyOf={([step]) => step} />
    </Section>
  );
}

/** Shows what the job waits for, as `fanfold why` does. For a finished job, it shows what made it slow. */
function Waits({ job }: { readonly job: JobSummary }): JSX.Element | null {
  if (cluster.value === undefined) return null;
  const lastFailure = events.value.findLast(
    ({ jobId, level, kind }) => jobId === job.id && level === "error" && kind.startsWith("attempt"),
  )?.text;
  const reasons = jobReasons({
    job,
    cluster: { ...cluster.value, workers: workers.value },
    lastFailure,
    nowMs: Date.now(),
    figures: { count: countText, duration: durationText },
  }).filter(({ code }) => code !== "ended");
  if (reasons.length === 0) return null;
  return (
    <Section title={isOver(job) ? "Skew and delays" : "Status"}>
      <ul class="reasons">
        {reasons.map(({ code, text }) => (
          <li key={text} class={reasonTones[code] ?? "idle"}>
            {text}
          </li>
        ))}
      </ul>
    </Section>
  );
}

/** The colours of the reasons that need attention. */
const reasonTones: Readonly<Record<string, string>> = {
  noQuorum: "bad",
  noWorkers: "bad",
  paused: "warn",
  failures: "warn",
  losses: "warn",
  quarantined: "warn",
  bottleneck: "warn",
  skew: "warn",
  fewMayFail: "warn",
};

/** The number of latest failed attempts that are shown. */
const failuresMax = 5;
/** Advice for each cause that the scheduler infers from a task's failures. */
const adviceTexts: Readonly<Record<string, string | undefined>> = {
  dataOrCode: "The cause is in the data or the code, not in a machine.",
  machine: "That machine may be the cause.",
};

/** Returns the events of the job's failed attempts, including those before a resume. */
function useFailures(job: JobSummary): readonly HistoryEvent[] {
  const fetched =
    useData<{ events: readonly HistoryEvent[] }>(`/v1/jobs/${job.id}/events`, job.state).data?.events ?? [];
  const late = events.value.filter(
    ({ jobId, id }) => jobId === job.id && !fetched.some((known) => known.id === id),
  );
  return [...fetched, ...late].filter(({ level, kind }) => level === "error" && kind.startsWith("attempt"));
}

interface FailureProps {
  readonly job: JobSummary;
  readonly failures: readonly HistoryEvent[];
}

function Outcome({ job }: { readonly job: JobSummary }): JSX.Element {
  const failures = useFailures(job);
  return (
    <>
      <Trouble job={job} failures={failures} />
      <Warnings job={job} />
      <Figures job={job} failures={failures} />
      <Reuse job={job} />
    </>
  );
}

/** Shows a job's error and failed attempts, with the user's own file and line. */
function Trouble({ job, failures }: FailureProps): JSX.Element | null {
  if (job.error === null) {
    if (failures.length === 0) return null;
    return (
      <Section
        title="Failed attempts"
        note={isOver(job) ? undefined : "These tasks are retried, and the job continues."}
      >
        <EventTable events={failures.slice(-failuresMax)} hasJobs={false} />
      </Section>
    );
  }
  const { code, message, stack, details } = job.error;
  const line = userLine(stack);
  const again = replayCommand(job.id, job.stages, details ?? {});
  const advice = adviceTexts[String(details?.["cause"])];
  return (
    <section class="trouble" aria-label="Error">
      <header>
        <h2>
          <span class="code">{code}</span>
          {line !== undefined && (
            <code class="user-line" title={line.file}>
              {line.text}
            </code>
          )}
        </h2>
      </header>
      <p class="message">{message}</p>
      {advice !== undefined && <p class="note">{advice}</p>}
      {stack !== undefined && (
        // biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls must be reachable by keyboard
        <pre tabIndex={0}>{stack}</pre>
      )}
      {again !== undefined && (
        <p>
          Debug it on your machine: <code>{again}</code>
        </p>
      )}
      {failures.length > 0 && (
        <details>
          <summary>{counted(failures.length, "failed attempt")}</summary>
          <EventTable events={failures.slice(-failuresMax)} hasJobs={false} />
        </details>
      )}
    </section>
  );
}

function Figures({ job, failures }: FailureProps): JSX.Element {
  const { done, tasks, running, failed, lost } = taskTotals(job);
  const input = inputTotals(job.stages);
  const perSecond = inputRate(job.stages);
  const written = job.outputs.filter(({ name }) => !name.startsWith("_skipped/"));
  const records = written.reduce((sum, file) => sum + file.records, 0);
  const bytes = written.reduce((sum, file) => sum + file.bytes, 0);
  const took = elapsedMs(job, Date.now());
  const usage = job.storeUsage;
  const behind = rowsBehind(job.load, job.state === "succeeded");
  const busyMs = job.stages.reduce((sum, { metrics }) => sum + (metrics["wallMs"] ?? 0), 0);
  return (
    <Tiles>
      <Tile
        name="Tasks"
        value={`${countText(done)} / ${countText(tasks)}`}
        note={`${countText(running)} running`}
      />
      <Tile
        name="Read"
        value={bytesText(input.bytes)}
        note={
          job.times.finishedMs === null && perSecond > 0
            ? `${bytesText(perSecond)}/s now`
            : `${countText(input.records)} records`
        }
      />
      <Tile
        name="Written"
        value={bytesText(bytes)}
        note={`${counted(records, "record")}${job.skippedRecords > 0 ? `, ${countText(job.skippedRecords)} skipped` : ""}`}
      />
      <Tile
        name="Duration"
        value={durationText(took)}
        note={
          busyMs === 0 || !isOver(job)
            ? ""
            : `${(busyMs / Math.max(1, took)).toFixed(1)} tasks at once on average`
        }
      />
      <Tile
        name="Failed attempts"
        // A resume resets the counts of the stages, but not the events.
        value={countText(Math.max(failed, failures.length))}
        note={`${countText(lost)} lost with a worker`}
      />
      {behind !== undefined && <Tile name="Rows behind" value={countText(behind)} note="not yet loaded" />}
      {usage && (
        <Tile
          name="Store requests"
          value={countText(usage.requests)}
          note={`${countText(usage.retries)} retried, ${bytesText(usage.bytesRead)} read, ${bytesText(usage.bytesWritten)} written, ${durationText(usage.waitMs)} waiting`}
        />
      )}
    </Tiles>
  );
}

const counterColumns: readonly Column<[name: string, value: number]>[] = [
  { name: "Name", show: ([name]) => name, sort: ([name]) => name },
  figureColumn("Value", ([, value]) => value),
];

function Counters({ job }: { readonly job: JobSummary }): JSX.Element | null {
  const entries = Object.entries(job.counters);
  if (entries.length === 0) return null;
  return (
    <Section title="Counters">
      <DataTable caption="Counters" columns={counterColumns} rows={entries} keyOf={([name]) => name} />
    </Section>
  );
}

const fileColumns: readonly Column<JobSummary["outputs"][number]>[] = [
  { name: "File", show: ({ name }) => <code>{name}</code>, sort: ({ name }) => name },
  figureColumn("Records", ({ records }) => records),
  figureColumn("Bytes", ({ bytes }) => bytes, bytesText),
  { name: "SHA-256", show: ({ sha256 }) => <code title={sha256}>{sha256.slice(0, 16)}…</code> },
];

function Outputs({ job }: { readonly job: JobSummary }): JSX.Element {
  return (
    <Section title="Output" note={job.out === null ? undefined : <code>{job.out}</code>}>
      <DataTable
        caption="Published files"
        columns={fileColumns}
        rows={job.outputs}
        keyOf={({ name }) => name}
        pageRows={20}
        empty={noOutputText(job)}
      />
    </Section>
  );
}

function noOutputText({ state, error }: JobSummary): string {
  if (state === "succeeded") return "The job wrote no files.";
  if (state === "cancelled") return "The job was cancelled, so it published no files.";
  if (state !== "failed") return "The output is published when the job succeeds.";
  if (error?.details?.["isPartlyPublished"])
    return "The job failed during its commit. The error says what is published.";
  const sent = error?.details?.["hasWrittenRows"]
    ? " The rows that writeBatches() has sent stay where they are."
    : "";
  return `The job failed, so it published no files.${sent}`;
}
