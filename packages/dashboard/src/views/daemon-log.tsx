/** The latest lines of a coordinator's or worker's own log. */
import type { DaemonLogView } from "@fanfold/protocol";
import type { JSX } from "preact";
import { timeText } from "../figures.js";
import { useData } from "../live/data.js";
import { cluster } from "../live/news.js";
import { Badge } from "../parts/badge.js";
import { JsonTwin } from "../parts/json-twin.js";
import { Empty, Waiting } from "../parts/section.js";

/** The interval at which the log is fetched again. */
const stepMs = 3_000;

interface DaemonLogProps {
  readonly kind: "workers" | "replicas";
  readonly id: string;
}

export function DaemonLog({ kind, id }: DaemonLogProps): JSX.Element {
  const path = `/v1/${kind}/${id}/log`;
  // The frequent cluster updates re-render this view, which drives the refresh.
  const beat = cluster.value === undefined ? 0 : Math.floor(Date.now() / stepMs);
  const { data, error } = useData<DaemonLogView>(path, beat);
  return (
    <>
      <h1>Log of {id}</h1>
      {data === undefined ? (
        <Waiting error={error} />
      ) : data.entries.length === 0 ? (
        <Empty>Nothing logged yet.</Empty>
      ) : (
        <ol class="log daemon" aria-label="Log lines, newest first">
          {data.entries.toReversed().map(({ atMs, level, message, fields }, i) => (
            <li key={data.entries.length - i} class={level}>
              <time>{timeText(atMs)}</time>
              <Badge state={level} />
              <span class="line">
                {message}
                {fields !== "" && <span class="fields"> {fields}</span>}
              </span>
            </li>
          ))}
        </ol>
      )}
      <JsonTwin path={path} />
    </>
  );
}
