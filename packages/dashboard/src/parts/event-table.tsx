/** Events, newest first. */
import type { HistoryEvent } from "@fanfold/history";
import type { JSX } from "preact";
import { timeText } from "../figures.js";
import { hrefOf } from "../place.js";
import { Badge } from "./badge.js";
import { type Column, DataTable } from "./data-table.js";

const columns: readonly Column<HistoryEvent>[] = [
  {
    name: "Time",
    show: ({ atMs }) => <time class="nowrap">{timeText(atMs)}</time>,
    sort: ({ atMs }) => atMs,
  },
  { name: "Level", show: ({ level }) => <Badge state={level} />, sort: ({ level }) => level },
  {
    name: "Event",
    show: ({ kind }) => <span class="nowrap">{wordsOf(kind)}</span>,
    sort: ({ kind }) => kind,
  },
  { name: "Message", show: ({ text }) => <span class="prose">{text}</span> },
];

const jobColumn: Column<HistoryEvent> = {
  name: "Job",
  show: ({ jobId }) => (jobId === null ? "" : <a href={hrefOf(["jobs", jobId])}>{jobId}</a>),
  sort: ({ jobId }) => jobId ?? "",
};

/** Turns an event kind into words: `workerJoined` becomes `worker joined`. */
function wordsOf(kind: string): string {
  if (kind === "reignBegan") return "new leader";
  return kind.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
}

export function EventTable(props: {
  readonly events: readonly HistoryEvent[];
  readonly hasJobs: boolean;
  readonly pageRows?: number;
}): JSX.Element {
  const { events, hasJobs, pageRows = 200 } = props;
  return (
    <DataTable
      caption="Events"
      columns={hasJobs ? [...columns.slice(0, 3), jobColumn, ...columns.slice(3)] : columns}
      rows={[...events].reverse()}
      keyOf={({ id, text }) => `${id} ${text}`}
      empty="No events yet."
      pageRows={pageRows}
    />
  );
}
