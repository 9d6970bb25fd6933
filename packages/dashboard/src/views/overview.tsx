/** The cluster at a glance. */
import { quorumText } from "@fanfold/history";
import type { JobsView } from "@fanfold/protocol";
import type { JSX } from "preact";
import { countText } from "../figures.js";
import { useData } from "../live/data.js";
import { cluster, events, jobs, workers } from "../live/news.js";
import { EventTable } from "../parts/event-table.js";
import { counted, isOver } from "../parts/job-figures.js";
import { JobTable } from "../parts/job-table.js";
import { JsonTwin } from "../parts/json-twin.js";
import { Section } from "../parts/section.js";
import { Tile, Tiles } from "../parts/tile.js";

const recentMax = 8;
const runningMax = 12;
const endStates = ["succeeded", "failed", "cancelled"] as const;

export function Overview(): JSX.Element {
  const all = [...jobs.value.values()];
  const live = all.filter((job) => !isOver(job));
  const over = all.filter(isOver);
  // The event stream has only the latest jobs, but the counts must cover all.
  const shape = all.map(({ id, state }) => id + state).join();
  const {
    byState = {},
    warned = 0,
    total = all.length,
  } = useData<JobsView>("/v1/jobs?limit=1", shape).data ?? {};
  const ended = endStates.reduce((sum, state) => sum + (byState[state] ?? 0), 0);
  const { failed = 0 } = byState;
  const slots = workers.value.reduce((sum, worker) => sum + worker.slots, 0);
  const busy = workers.value.reduce((sum, worker) => sum + Math.min(worker.slots, worker.running), 0);
  const now = cluster.value;
  return (
    <>
      <h1>Overview</h1>
      <Tiles>
        <Tile name="Running jobs" value={countText(total - ended)} note={`${countText(ended)} ended`} />
        <Tile name="Slots busy" value={`${busy} / ${slots}`} note={counted(workers.value.length, "worker")} />
        <Tile
          name="Failed jobs"
          value={countText(failed)}
          note={
            <>
              {`of ${countText(ended)} ended`}
              {warned > 0 && (
                <>
                  , and <a class="badge warn" href="#/jobs?state=warned">{`${countText(warned)} warned`}</a>
                </>
              )}
            </>
          }
        />
        <Tile name="Leader" value={now?.leader ?? "none"} note={now && quorumText(now)} />
      </Tiles>
      <Section title="Running">
        <JobTable
          jobs={live}
          empty="No job is running. Submit one: fanfold submit JOB INPUT --out DIR"
          pageRows={runningMax}
        />
      </Section>
      <Section title="Recent" note={<a href="#/jobs">all jobs</a>}>
        <JobTable jobs={over.slice(0, recentMax)} empty="No job has ended yet." />
      </Section>
      <Section title="Latest events" note={<a href="#/events">all events</a>}>
        <EventTable events={events.value.slice(-recentMax)} hasJobs />
      </Section>
      <JsonTwin path="/v1/cluster" />
    </>
  );
}
