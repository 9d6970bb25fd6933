/** The workers that are gone, and what became of their tasks. */
import type { GoneWorker, LostTasks } from "@fanfold/history";
import type { JSX } from "preact";
import { timeText } from "../figures.js";
import { goneWorkers, jobs } from "../live/news.js";
import { Badge } from "../parts/badge.js";
import { type Column, DataTable } from "../parts/data-table.js";
import { isOver, lossText } from "../parts/job-figures.js";
import { Section } from "../parts/section.js";
import { hrefOf } from "../place.js";

const columns: readonly Column<GoneWorker>[] = [
  {
    name: "Worker",
    show: ({ workerId }) => <span class="nowrap">{workerId}</span>,
    sort: ({ workerId }) => workerId,
  },
  { name: "State", show: ({ isDrained }) => <Badge state={isDrained ? "left" : "lost"} /> },
  {
    name: "Time",
    show: ({ goneMs }) => <time class="nowrap">{timeText(goneMs)}</time>,
    sort: ({ goneMs }) => goneMs,
  },
  {
    name: "Tasks",
    show: ({ losses }) =>
      losses.length === 0
        ? "No task was affected."
        : losses.map((loss) => <Loss key={loss.jobId} loss={loss} />),
  },
];

function Loss({ loss }: { readonly loss: LostTasks }): JSX.Element {
  const job = jobs.value.get(loss.jobId);
  return (
    <div>
      <a href={hrefOf(["jobs", loss.jobId])}>{job?.name ?? loss.jobId}</a>:{" "}
      {lossText(loss, job !== undefined && isOver(job) ? job.state : undefined)}
    </div>
  );
}

export function GoneTable(): JSX.Element | null {
  if (goneWorkers.value.length === 0) return null;
  return (
    <Section title="Former workers">
      <DataTable
        caption="Former workers"
        columns={columns}
        rows={goneWorkers.value}
        keyOf={({ workerId }) => workerId}
        pageRows={10}
      />
    </Section>
  );
}
