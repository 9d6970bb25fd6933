/** Takes a CPU profile of a running task, and shows it as a flame graph and a table. */
import {
  type CallNode,
  callTree,
  cpuProfileFile,
  type FunctionSamples,
  hotFunctions,
  sampledMs,
  sourcePlace,
  taskName,
} from "@fanfold/history";
import type { JobView, MeView, ProfileView } from "@fanfold/protocol";
import { signal, useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { FlameGraph, shareText } from "../charts/flame-graph.js";
import { durationText } from "../figures.js";
import { useData } from "../live/data.js";
import { attempts, attemptsChanged } from "../live/news.js";
import { post } from "../live/session.js";
import { ActionButton } from "../parts/action-button.js";
import { type Column, DataTable, figureColumn } from "../parts/data-table.js";
import { counted, isOver } from "../parts/job-figures.js";
import { Empty, Section, Waiting } from "../parts/section.js";
import { place, replaceQuery } from "../place.js";
import { JobFrame } from "./job-head.js";

const durationsMs = [1_000, 5_000, 15_000, 60_000] as const;
/**
 * The time that a profile request may take beyond the profile's duration. It is longer than the cluster's own
 * limit, so that the cluster's error message arrives first.
 */
const slackMs = 30_000;
const offeredTasksMax = 200;

const origins = [
  ["user", "your code"],
  ["package", "packages"],
  ["fanfold", "Fanfold"],
  ["runtime", "Node.js and V8"],
] as const;

/** The cluster keeps no profiles, so the latest stays here while other views are open. */
const latest = signal<ProfileView | undefined>(undefined);

export function Profile({ jobId }: { readonly jobId: string }): JSX.Element {
  const taken = latest.value?.jobId === jobId ? latest.value : undefined;
  return (
    <JobFrame jobId={jobId}>
      {(view) => (
        <>
          <Section title="CPU profile" note="Shows which functions a running task spends its time in.">
            <Request view={view} />
          </Section>
          {taken !== undefined && <Result taken={taken} />}
        </>
      )}
    </JobFrame>
  );
}

function Request({ view: { job, plan } }: { readonly view: JobView }): JSX.Element {
  const { data: me, error } = useData<MeView>("/v1/me");
  const durationMs = useSignal<number>(durationsMs[1]);
  const isSampling = useSignal(false);
  const task = place.value.query.get("task") ?? "";
  const running = useMemo(() => runningTasks(plan), [attemptsChanged.value]);
  if (isOver(job) && !isSampling.value)
    return <Empty>The job has ended. Only running tasks can be profiled.</Empty>;
  if (me === undefined) return <Waiting error={error} />;
  if (!me.mayControl) return <Empty>A read-only token cannot take profiles.</Empty>;
  const take = async (): Promise<void> => {
    const query = new URLSearchParams({ durationMs: String(durationMs.value), ...(task && { task }) });
    isSampling.value = true;
    try {
      latest.value = await post<ProfileView>(
        `/v1/jobs/${job.id}/profile?${query}`,
        durationMs.value + slackMs,
      );
    } finally {
      isSampling.value = false;
    }
  };
  return (
    <div class="toolbar">
      <select
        aria-label="Task"
        value={task}
        onChange={(event) => replaceQuery({ task: event.currentTarget.value })}
      >
        <option value="">longest-running task and the next ones</option>
        {[...new Set([task, ...running])]
          .filter((name) => name !== "")
          .map((name) => (
            <option key={name} value={name}>
              {name}
            </option>
          ))}
      </select>
      <select
        aria-label="Duration"
        value={durationMs.value}
        onChange={(event) => {
          durationMs.value = Number(event.currentTarget.value);
        }}
      >
        {durationsMs.map((ms) => (
          <option key={ms} value={ms}>
            {ms / 1_000} s
          </option>
        ))}
      </select>
      <ActionButton name="Take profile" act={take} />
      <output class="note">{isSampling.value && "Sampling…"}</output>
    </div>
  );
}

function runningTasks(plan: JobView["plan"]): string[] {
  const { stage, task, endMs } = attempts.columns;
  const names: string[] = [];
  for (let row = 0; row < attempts.length && names.length < offeredTasksMax; row++) {
    if (Number.isNaN(endMs[row])) names.push(taskName(plan, stage[row]!, task[row]!));
  }
  return names;
}

function Result({ taken }: { readonly taken: ProfileView }): JSX.Element {
  const showsEngine = useSignal(false);
  const root = useMemo(() => callTree(taken.profile, !showsEngine.value), [taken, showsEngine.value]);
  const functions = useMemo(() => hotFunctions(root), [root]);
  if (root.total === 0) return <Empty>The task ended before the first sample.</Empty>;
  const summary = `${counted(root.total, "sample")} in ${durationText(sampledMs(taken.profile))} on ${taken.workerId}, starting in task ${taken.task}.`;
  return (
    <>
      <Section title="Flame graph" note={summary}>
        <div class="toolbar">
          <span class="legend-line">
            {origins.map(([origin, name]) => (
              <span key={origin}>
                <i class={`swatch origin-${origin}`} aria-hidden="true" />
                {name}
              </span>
            ))}
          </span>
          <label class="check push">
            <input
              type="checkbox"
              checked={showsEngine.value}
              onChange={(event) => {
                showsEngine.value = event.currentTarget.checked;
              }}
            />
            Show Fanfold's functions
          </label>
          <button type="button" onClick={() => download(taken)}>
            Download .cpuprofile
          </button>
        </div>
        <FlameGraph root={root} />
      </Section>
      <Section
        title="Functions"
        note="Self is the time in the function itself. Total includes the functions that it calls."
      >
        <DataTable
          caption="Functions by CPU time"
          columns={functionColumns(root)}
          rows={functions}
          keyOf={({ frame }) => JSON.stringify(frame)}
          pageRows={15}
        />
      </Section>
    </>
  );
}

function functionColumns(root: CallNode): readonly Column<FunctionSamples>[] {
  const share = (samples: number): string => shareText(samples, root);
  return [
    {
      name: "Function",
      show: ({ frame }) => (
        <span class="step-name">
          <i class={`swatch origin-${frame.origin}`} aria-hidden="true" />
          {frame.name}
        </span>
      ),
      sort: ({ frame }) => frame.name,
    },
    figureColumn("Self", ({ self }) => self, share),
    figureColumn("Total", ({ total }) => total, share),
    { name: "Source", show: ({ frame }) => frame.url && <code class="path">{sourcePlace(frame)}</code> },
  ];
}

function download({ jobId, profile }: ProfileView): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([cpuProfileFile(profile)], { type: "application/json" }));
  link.download = `${jobId}.cpuprofile`;
  link.click();
  URL.revokeObjectURL(link.href);
}
