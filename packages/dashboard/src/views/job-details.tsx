/** Shows what was submitted, and by whom. */
import { bytesText } from "@fanfold/history";
import type { JobView, MeView, ParamsView } from "@fanfold/protocol";
import { Fragment, type JSX } from "preact";
import { countText, timeText } from "../figures.js";
import { report, useData } from "../live/data.js";
import { counted } from "../parts/job-figures.js";
import { Empty, Section, Waiting } from "../parts/section.js";

const inputsShown = 8;

export function Submission({ view }: { readonly view: JobView }): JSX.Element {
  const { spec, job, splits, partitions, dueMs } = view;
  const { memoryBytes, force, mode } = spec.options;
  const more = spec.inputsTotal - Math.min(inputsShown, spec.inputs.length);
  const parts = [
    ...(splits === null ? [] : [counted(splits, "split")]),
    ...(partitions ? [counted(partitions, "partition")] : []),
  ];
  const facts: readonly (readonly [string, JSX.Element | string | undefined])[] = [
    ["Owner", job.owner],
    ["Period", job.schedule?.period],
    ["Due", dueMs === undefined ? undefined : timeText(dueMs)],
    ["Submitted", timeText(job.times.submittedMs)],
    ["Ended", job.times.finishedMs === null ? undefined : timeText(job.times.finishedMs)],
    [job.state === "cancelled" ? "Cancelled by" : "Paused by", job.stoppedBy],
    [
      "Input",
      <>
        {spec.inputs.slice(0, inputsShown).map((input, i) => (
          <code key={i}>{input}</code>
        ))}
        {more > 0 && `and ${countText(more)} more`}
        {spec.inputsTotal === 0 && job.schedule !== undefined && "chosen for each run"}
      </>,
    ],
    ["Format", spec.reader],
    ["Split into", parts.join(", ") || undefined],
    ["Limits", `${bytesText(memoryBytes)} per task, ${counted(spec.tries, "attempt")}`],
    ["Output mode", force ? "replace" : mode],
    ["Code", <code title={spec.bundle}>{spec.bundle.slice(0, 16)}…</code>],
  ];
  return (
    <Section title="Submission">
      <Facts facts={facts} />
    </Section>
  );
}

function Facts({
  facts,
}: {
  readonly facts: readonly (readonly [string, JSX.Element | string | undefined])[];
}): JSX.Element {
  return (
    <dl class="facts">
      {facts
        .filter(([, value]) => value !== undefined)
        .map(([name, value]) => (
          <Fragment key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </Fragment>
        ))}
    </dl>
  );
}

/** Shows a job's parameters. A saved report has none, because it may be passed on to anybody. */
export function Parameters({ job }: Pick<JobView, "job">): JSX.Element | null {
  const { data: me } = useData<MeView>("/v1/me");
  if (report !== undefined || me === undefined) return null;
  return (
    <Section title="Parameters">
      {me.mayControl ? <ParameterList job={job} /> : <Empty>A read-only token cannot see parameters.</Empty>}
    </Section>
  );
}

function ParameterList({ job }: Pick<JobView, "job">): JSX.Element {
  // Fetch again when the job's state changes, because a resume may change its parameters.
  const { data, error } = useData<ParamsView>(`/v1/jobs/${job.id}/params`, job.state);
  if (data === undefined) return <Waiting error={error} />;
  if (data.params.length === 0 && data.isComplete) return <Empty>The job has no parameters.</Empty>;
  return (
    <>
      {data.params.length > 0 && <Facts facts={data.params.map(({ name, value }) => [name, value])} />}
      {!data.isComplete && <p class="note">Not all parameters are shown: they are too many or too large.</p>}
    </>
  );
}
