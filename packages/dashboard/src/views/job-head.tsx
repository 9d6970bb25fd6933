/** The header of every tab of a job: its name, state and controls. */
import { jobDoubts, jobResult } from "@fanfold/history";
import type { JobView, MeView } from "@fanfold/protocol";
import type { JobSummary } from "@fanfold/scheduler";
import type { ComponentChildren, JSX } from "preact";
import { useMemo } from "preact/hooks";
import { durationText } from "../figures.js";
import { report, useData } from "../live/data.js";
import { jobs } from "../live/news.js";
import { post } from "../live/session.js";
import { ActionButton } from "../parts/action-button.js";
import { Badge } from "../parts/badge.js";
import { dueText, elapsedMs, isOver } from "../parts/job-figures.js";
import { JobTabs } from "../parts/job-links.js";
import { type FoldedPlan, foldPlan } from "../parts/plan-steps.js";
import { Waiting } from "../parts/section.js";
import { hrefOf } from "../place.js";

interface JobFrameProps {
  readonly jobId: string;
  readonly children: (view: JobView, folded: FoldedPlan) => ComponentChildren;
}

/** The frame of a job's tab. It prefers the live summary to the fetched one. */
export function JobFrame({ jobId, children }: JobFrameProps): JSX.Element {
  const live = jobs.value.get(jobId);
  const { data, error } = useData<JobView>(`/v1/jobs/${jobId}`, `${live?.state} ${live?.stages.length}`);
  const folded = useMemo(() => foldPlan(data?.plan ?? []), [data]);
  if (data === undefined) {
    return (
      <>
        <h1>Job {jobId}</h1>
        <Waiting error={error} />
        {error !== undefined && (
          <p>
            <a href="#/jobs">All jobs</a> <span class="note">Finished jobs are kept for up to 30 days.</span>
          </p>
        )}
      </>
    );
  }
  const view = { ...data, job: live ?? data.job };
  return (
    <>
      <JobHead job={view.job} />
      <JobTabs jobId={jobId} />
      {children(view, folded)}
    </>
  );
}

function JobHead({ job }: { readonly job: JobSummary }): JSX.Element {
  const elapsed = durationText(elapsedMs(job, Date.now()));
  return (
    <div class="job-head">
      <h1>
        {job.name} <Badge state={jobResult(job)} />
      </h1>
      <p class="note">
        <code>{job.id}</code>
        {job.owner !== undefined && ` · owner ${job.owner}`} ·{" "}
        {isOver(job) ? `took ${elapsed}` : `submitted ${elapsed} ago`}
        {job.schedule !== undefined && (
          <>
            {" "}
            · schedule <a href={hrefOf(["schedules", job.schedule.name])}>{job.schedule.name}</a>,{" "}
            {dueText(job.schedule)}
          </>
        )}
        {job.out !== null && (
          <>
            {" "}
            · output <code>{job.out}</code>
          </>
        )}
      </p>
      {jobResult(job) === "warned" && <p class="note">Succeeded, but: {jobDoubts(job).join(", ")}.</p>}
      {report === undefined && job.state !== "succeeded" && <Controls job={job} />}
    </div>
  );
}

/** Shows only the controls that the user is allowed to use. */
function Controls({ job }: { readonly job: JobSummary }): JSX.Element | null {
  const { data: me } = useData<MeView>("/v1/me");
  if (me === undefined) return null;
  if (!me.mayControl)
    return <p class="note">Your token is {me.role ?? "unknown"}, so you cannot change jobs.</p>;
  return <div class="toolbar">{isOver(job) ? <Retry job={job} /> : <Running job={job} />}</div>;
}

function Retry({ job }: { readonly job: JobSummary }): JSX.Element {
  const keptUntilMs = job.error?.details?.["hasWrittenRows"] ? undefined : job.keptUntilMs;
  const retry = async (yes: boolean): Promise<void> => {
    const { jobId } = await post<{ jobId: string }>(`/v1/jobs/${job.id}/retry${yes ? "?yes=true" : ""}`);
    location.hash = hrefOf(["jobs", jobId]);
  };
  return (
    <>
      {keptUntilMs !== undefined && (
        <ActionButton
          name="Resume"
          act={(yes) => post(`/v1/jobs/${job.id}/resume${yes ? "?yes=true" : ""}`)}
        />
      )}
      <ActionButton name="Retry" act={retry} />
      <span class="note">
        {keptUntilMs !== undefined &&
          `Resume continues from the step that failed, and is possible until ${new Date(keptUntilMs).toLocaleString()}. To resume with changed code, run: fanfold resume ${job.id} JOB. `}
        Retry runs the same code on the same input, as a new job.
      </span>
    </>
  );
}

function Running({ job }: { readonly job: JobSummary }): JSX.Element {
  const ask = (verb: "cancel" | "pause" | "resume") => () => post(`/v1/jobs/${job.id}/${verb}`);
  return (
    <>
      {job.state === "paused" ? (
        <ActionButton name="Resume" act={ask("resume")} />
      ) : (
        <ActionButton name="Pause" act={ask("pause")} isDisabled={job.state === "committing"} />
      )}
      <ActionButton
        name="Cancel…"
        confirm="Cancel this job and discard its output"
        act={ask("cancel")}
        isDisabled={job.commit === "decided"}
      />
    </>
  );
}
