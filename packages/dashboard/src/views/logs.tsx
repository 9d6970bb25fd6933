/** The log and the printed output of a job's code. */
import { type NamedStage, taskName } from "@fanfold/history";
import type { JobLogEntry, LogsView } from "@fanfold/protocol";
import type { JSX } from "preact";
import { countText, timeText } from "../figures.js";
import { useData } from "../live/data.js";
import { newLines } from "../live/news.js";
import { Badge } from "../parts/badge.js";
import { JsonTwin } from "../parts/json-twin.js";
import { Empty, Waiting } from "../parts/section.js";
import { place, replaceQuery } from "../place.js";
import { JobFrame } from "./job-head.js";

const shownMax = 1_000;

export function Logs({ jobId }: { readonly jobId: string }): JSX.Element {
  return <JobFrame jobId={jobId}>{({ plan }) => <LogBody jobId={jobId} plan={plan} />}</JobFrame>;
}

interface LogBodyProps {
  readonly jobId: string;
  readonly plan: readonly NamedStage[];
}

function LogBody({ jobId, plan }: LogBodyProps): JSX.Element {
  const { query } = place.value;
  const text = query.get("text") ?? "";
  const level = query.get("level") ?? "";
  const task = query.get("task") ?? "";
  const path = `/v1/jobs/${jobId}/logs`;
  const { data, error } = useData<LogsView>(path);
  if (data === undefined) return <Waiting error={error} />;
  const taskOf = ({ attempt }: JobLogEntry): string => taskName(plan, attempt.stage, attempt.task);
  const known = new Set(data.entries.map(nameOf));
  const all = [...data.entries, ...newLines.value.filter((entry) => !known.has(nameOf(entry)))];
  const fitting = all.filter(
    (entry) =>
      (level === "" || entry.level === level) &&
      (task === "" || task === taskOf(entry) || task === String(entry.attempt.task)) &&
      (text === "" || entry.message.toLowerCase().includes(text.toLowerCase())),
  );
  return (
    <>
      <search class="toolbar">
        <label class="field">
          <span class="unseen">Search the log</span>
          <input
            type="search"
            placeholder="Search the log"
            value={text}
            onInput={(event) => replaceQuery({ text: event.currentTarget.value })}
          />
        </label>
        <label class="field">
          <span class="unseen">Level</span>
          <select value={level} onChange={(event) => replaceQuery({ level: event.currentTarget.value })}>
            <option value="">all levels</option>
            {["debug", "info", "warn", "error"].map((each) => (
              <option key={each} value={each}>
                {each}
              </option>
            ))}
          </select>
        </label>
        <label class="field short">
          <span class="unseen">Task, such as map.3</span>
          <input
            type="text"
            placeholder="map.3"
            value={task}
            onInput={(event) => replaceQuery({ task: event.currentTarget.value })}
          />
        </label>
        <output class="note">
          {countText(fitting.length)} of {countText(all.length)} lines
        </output>
      </search>
      {fitting.length === 0 ? (
        <Empty>
          {all.length === 0 ? "The job has logged nothing since the cluster started." : "No line matches."}
        </Empty>
      ) : (
        <ol class="log" aria-label="Log lines, oldest first">
          {fitting.slice(-shownMax).map((entry) => (
            <Entry key={nameOf(entry)} entry={entry} task={taskOf(entry)} />
          ))}
        </ol>
      )}
      <JsonTwin path={path} />
    </>
  );
}

function Entry({ entry, task }: { readonly entry: JobLogEntry; readonly task: string }): JSX.Element {
  const where =
    entry.source === "planning" || entry.source === "publishing"
      ? entry.source
      : `${task} #${entry.attempt.attempt} ${entry.source}`;
  return (
    <li class={entry.level}>
      <time>{timeText(entry.atMs)}</time>
      <Badge state={entry.level} />
      <span class="where" title={entry.workerId}>
        {where}
      </span>
      <span class="line">
        {entry.message}
        {entry.fields !== undefined && <span class="fields"> {entry.fields}</span>}
      </span>
    </li>
  );
}

function nameOf({ workerId, sequence }: JobLogEntry): string {
  return `${workerId}/${sequence}`;
}
