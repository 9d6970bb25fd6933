/** A job's summary: errors first, then the plan, the figures, and what came out. */
import { type HistoryEvent, inputTotals, jobReasons, replayCommand, stepName } from "@fanfold/history";
import type { JobView } from "@fanfold/protocol";
import type { JobSummary } from "@fanfold/scheduler";
import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { foldLoops, StageGraph } from "../charts/stage-graph.js";
import { bytesText, countText, durationText, memoryText, timeText } from "../figures.js";
import { useData } from "../live/data.js";
import { attempts, attemptsChanged, cluster, events, workers } from "../live/news.js";
import { type Column, DataTable, figureColumn } from "../parts/data-table.js";
import { EventTable } from "../parts/event-table.js";
import { counted, elapsedMs, isOver, taskTotals, userLine } from "../parts/job-figures.js";
import { JsonTwin } from "../parts/json-twin.js";
import { Empty, Section } from "../parts/section.js";
import { stageSkews } from "../parts/stage-skews.js";
import { Tile, Tiles } from "../parts/tile.js";
import { hrefOf } from "../place.js";
import { JobFrame } from "./job-head.js";

type Stage = JobSummary["stages"][number];

export function Job({ jobId }: { readonly jobId: string }): JSX.Element {
  return (
    <JobFrame jobId={jobId}>
      {(view) => (
        <>
          <Trouble view={view} />
          <Warnings job={view.job} />
          <Waits job={view.job} />
          <Figures view={view} />
          <Section title="Plan" note="Click a stage for its durations and skew.">
            <Plan view={view} />
            <StageTable job={view.job} />
          </Section>
          <div class="columns">
            <Counters job={view.job} />
            <Specification view={view} />
          </div>
          <Outputs job={view.job} />
          <JsonTwin path={`/v1/jobs/${jobId}`} />
        </>
      )}
    </JobFrame>
  );
}

function Plan({ view: { job, plan } }: { readonly view: JobView }): JSX.Element {
  const skews = useMemo(() => stageSkews(attempts), [attemptsChanged.value]);
  return <StageGraph jobId={job.id} plan={foldLoops(plan, job.stages)} stages={job.stages} skews={skews} />;
}

function Warnings({ job: { warnings } }: { readonly job: JobSummary }): JSX.Element | null {
  if (warnings === undefined) return null;
  return (
    <Section title="Warnings">
      <ul class="reasons">
        {warnings.map((text) => (
          <li key={text} class="warn">
            {text}
          </li>
        ))}
      </ul>
    </Section>
  );
}

/** What it waits for, in the words of `fanfold why`; of a job that has ended, what made it slow. */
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
    <Section title={isOver(job) ? "What slowed it down" : "What it waits for"}>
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

/** Of those that somebody should look at. */
const reasonTones: Readonly<Record<string, string>> = {
  noQuorum: "bad",
  noWorkers: "bad",
  paused: "warn",
  failures: "warn",
  losses: "warn",
  quarantined: "warn",
  skew: "warn",
  fewMayFail: "warn",
};

/** Failed attempts that are shown, the latest. */
const failuresMax = 5;
/** By the scheduler's judgement of all failures of the task. */
const adviceTexts: Readonly<Record<string, string | undefined>> = {
  dataOrCode: "So the cause is in the data or the code, not in a machine.",
  machine: "So that machine may be the cause.",
};

/** What went wrong comes first, with the user's own file and line. */
function Trouble({ view: { job } }: { readonly view: JobView }): JSX.Element | null {
  const told =
    useData<{ events: readonly HistoryEvent[] }>(`/v1/jobs/${job.id}/events`, job.state).data?.events ?? [];
  const late = events.value.filter(
    ({ jobId, id }) => jobId === job.id && !told.some((known) => known.id === id),
  );
  const failures = [...told, ...late].filter(
    ({ level, kind }) => level === "error" && kind.startsWith("attempt"),
  );
  if (job.error === null) {
    if (failures.length === 0) return null;
    return (
      <Section
        title="Failed attempts"
        note={isOver(job) ? undefined : "These tasks are tried again; the job goes on."}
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

function Figures({ view: { job } }: { readonly view: JobView }): JSX.Element {
  const { done, tasks, running, failed, lost } = taskTotals(job);
  const input = inputTotals(job.stages);
  const perSecond = job.stages.reduce((sum, stage) => sum + stage.bytesInPerSecond, 0);
  const records = job.outputs.reduce((sum, file) => sum + file.records, 0);
  const bytes = job.outputs.reduce((sum, file) => sum + file.bytes, 0);
  const took = elapsedMs(job, Date.now());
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
          job.times.finishedMs === null
            ? `${bytesText(perSecond)}/s now`
            : `${countText(input.records)} records`
        }
      />
      <Tile name="Written" value={bytesText(bytes)} note={`${countText(records)} records`} />
      <Tile
        name="Time"
        value={durationText(took)}
        note={
          busyMs === 0
            ? ""
            : `${durationText(busyMs)} in tasks, ${(busyMs / Math.max(1, took)).toFixed(1)} at a time`
        }
      />
      {job.stages.map(
        ({ id, name = "", calls, running, recordsInPerSecond }) =>
          calls &&
          calls.called + calls.cached + running > 0 && (
            <Tile
              key={id}
              name={name}
              value={`${countText(calls.called)} called`}
              note={`${countText(calls.cached)} cached, ${countText(calls.retried)} retried${running > 0 ? `, ${countText(recordsInPerSecond)}/s` : ""}`}
            />
          ),
      )}
      <Tile
        name="Attempts failed"
        value={countText(failed)}
        note={`${countText(lost)} lost with a worker${job.skippedRecords > 0 ? `, ${countText(job.skippedRecords)} records skipped` : ""}`}
      />
    </Tiles>
  );
}

function StageTable({ job }: { readonly job: JobSummary }): JSX.Element {
  const columns: readonly Column<Stage>[] = [
    {
      name: "Stage",
      show: (stage) => (
        <a href={hrefOf(["jobs", job.id, "stages", stage.id])}>{`${stage.id} ${stepName(stage)}`}</a>
      ),
      sort: ({ id }) => id,
    },
    { name: "Done", show: ({ done, tasks }) => `${countText(done)} / ${countText(tasks)}`, isNumber: true },
    figureColumn("Running", ({ running }) => running),
    figureColumn("Failed", ({ failed }) => failed),
    figureColumn("Lost", ({ lost }) => lost),
    {
      name: "Backups won",
      show: ({ backupsWon, backups }) => `${countText(backupsWon)} / ${countText(backups)}`,
      isNumber: true,
    },
    figureColumn("Records in", ({ recordsIn }) => recordsIn),
    figureColumn("Bytes in", ({ bytesIn }) => bytesIn, bytesText),
    figureColumn("Records out", ({ recordsOut }) => recordsOut),
    figureColumn("Bytes out", ({ bytesOut }) => bytesOut, bytesText),
    {
      name: "Took",
      show: ({ startedMs, finishedMs }) =>
        startedMs === null
          ? "–"
          : durationText((finishedMs ?? job.times.finishedMs ?? Date.now()) - startedMs),
      isNumber: true,
    },
  ];
  return (
    <DataTable
      caption="Stages"
      columns={columns}
      rows={job.stages.filter(({ isSkipped }) => isSkipped !== true)}
      keyOf={({ id }) => id}
      empty="The input is being listed."
    />
  );
}

const counterColumns: readonly Column<[name: string, value: number]>[] = [
  { name: "Name", show: ([name]) => name, sort: ([name]) => name },
  figureColumn("Value", ([, value]) => value),
];

function Counters({ job }: { readonly job: JobSummary }): JSX.Element {
  const entries = Object.entries(job.counters);
  return (
    <Section title="Counters">
      {entries.length === 0 ? (
        <Empty>The job has no counters.</Empty>
      ) : (
        <DataTable
          caption="The job's own counters"
          columns={counterColumns}
          rows={entries}
          keyOf={([name]) => name}
        />
      )}
    </Section>
  );
}

function Specification({ view }: { readonly view: JobView }): JSX.Element {
  const { spec, job, splits, partitions } = view;
  const more = spec.inputsTotal - spec.inputs.length;
  const { memoryBytes, force, mode } = spec.options;
  return (
    <Section title="Submission">
      <dl class="facts">
        <dt>Code</dt>
        <dd>
          <code title={spec.bundle}>{spec.bundle.slice(0, 16)}…</code>
        </dd>
        <dt>Input</dt>
        <dd>
          {spec.inputs.slice(0, 5).map((input) => (
            <code key={input}>{input}</code>
          ))}
          {spec.inputs.length > 5 || more > 0
            ? ` and ${countText(more + Math.max(0, spec.inputs.length - 5))} more`
            : ""}{" "}
          <span class="note">{spec.reader}</span>
        </dd>
        <dt>Split into</dt>
        <dd>
          {splits === null ? "" : `${countText(splits)} splits, `}
          {partitions === null ? "–" : `${countText(partitions)} partitions`}
        </dd>
        <dt>Limits</dt>
        <dd>
          {memoryText(memoryBytes)} per attempt, {spec.tries} {spec.tries === 1 ? "try" : "tries"}
          {force ? ", replaces its output" : mode && `, ${mode}`}
        </dd>
        <dt>Submitted</dt>
        <dd>
          {timeText(job.times.submittedMs)}
          {job.owner !== undefined && ` by ${job.owner}`}
          {job.stoppedBy !== undefined &&
            `; ${job.state === "cancelled" ? "cancelled" : "paused"} by ${job.stoppedBy}`}
        </dd>
        {job.times.finishedMs !== null && (
          <>
            <dt>Ended</dt>
            <dd>{timeText(job.times.finishedMs)}</dd>
          </>
        )}
      </dl>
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
        empty={noOutputTexts[job.state] ?? "The output appears all at once, when the job has succeeded."}
      />
    </Section>
  );
}

const noOutputTexts: Partial<Readonly<Record<JobSummary["state"], string>>> = {
  succeeded: "The job wrote no files.",
  failed: "The job failed, so it wrote no output.",
  cancelled: "The job was cancelled, so it wrote no output.",
};
