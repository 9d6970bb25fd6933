/** Jobs as a table. */
import { bytesText, inputTotals, jobDoubts, jobResult } from "@fanfold/history";
import type { JobSummary } from "@fanfold/scheduler";
import type { JSX } from "preact";
import { countText, durationText, timeText } from "../figures.js";
import { hrefOf } from "../place.js";
import { Badge } from "./badge.js";
import { type Column, DataTable } from "./data-table.js";
import { dueText, elapsedMs, taskTotals } from "./job-figures.js";
import { Progress } from "./progress.js";

function readBytes(job: JobSummary): number {
  return inputTotals(job.stages).bytes;
}

const columns: readonly Column<JobSummary>[] = [
  {
    name: "Job",
    show: ({ id, name, schedule }) => (
      <>
        <a class="job-name" href={hrefOf(["jobs", id])}>
          {name} <code>{id}</code>
        </a>
        {schedule && <div class="note">{`${schedule.name}, ${dueText(schedule)}`}</div>}
      </>
    ),
    sort: ({ name }) => name,
  },
  {
    name: "State",
    show: (job) => (
      <>
        <Badge state={jobResult(job)} />
        {job.state === "succeeded" &&
          jobDoubts(job).map((text) => (
            <div key={text} class="note">
              {text}
            </div>
          ))}
      </>
    ),
    sort: jobResult,
  },
  {
    name: "Tasks",
    show: (job) => {
      const { done, running, tasks, failed } = taskTotals(job);
      return (
        <>
          <Progress done={done} running={running} total={tasks} label={`Tasks of ${job.name}`} />
          <span class="task-count">
            {tasks === 0 ? "not planned yet" : `${countText(done)} / ${countText(tasks)}`}
            {failed > 0 && <span class="bad"> {countText(failed)} failed</span>}
          </span>
        </>
      );
    },
    sort: (job) => taskTotals(job).tasks,
  },
  { name: "Read", show: (job) => bytesText(readBytes(job)), sort: readBytes, isNumber: true },
  {
    name: "Duration",
    show: (job) => durationText(elapsedMs(job, Date.now())),
    sort: (job) => elapsedMs(job, Date.now()),
    isNumber: true,
  },
  {
    name: "Submitted",
    show: ({ times }) => <time class="nowrap">{timeText(times.submittedMs)}</time>,
    sort: ({ times }) => times.submittedMs,
    isNumber: true,
  },
  { name: "Owner", show: ({ owner = "" }) => owner, sort: ({ owner = "" }) => owner },
];

export function JobTable(props: {
  readonly jobs: readonly JobSummary[];
  readonly empty: string;
  readonly pageRows?: number;
}): JSX.Element {
  return (
    <DataTable
      caption="Jobs"
      columns={columns}
      rows={props.jobs}
      keyOf={({ id }) => id}
      empty={props.empty}
      {...(props.pageRows === undefined ? {} : { pageRows: props.pageRows })}
    />
  );
}
