/** The schedules of the cluster, or one of them with its runs. */
import type { MeView, SchedulesView, ScheduleView } from "@fanfold/protocol";
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import { timeText } from "../figures.js";
import { useData } from "../live/data.js";
import { post } from "../live/session.js";
import { ActionButton } from "../parts/action-button.js";
import { Badge } from "../parts/badge.js";
import { type Column, DataTable } from "../parts/data-table.js";
import { JsonTwin } from "../parts/json-twin.js";
import { hrefOf } from "../place.js";
import { MissingRuns, ScheduleCalendar } from "./schedule-calendar.js";
import { ScheduleRuns } from "./schedule-runs.js";

const refreshMs = 2_000;

function timeColumn(name: string, of: (schedule: ScheduleView) => number | null): Column<ScheduleView> {
  return {
    name,
    show: (schedule) => (of(schedule) === null ? "–" : <time class="nowrap">{timeText(of(schedule)!)}</time>),
    sort: (schedule) => of(schedule) ?? 0,
    isLabelled: true,
  };
}

function linkTo(name: string): JSX.Element {
  return <a href={hrefOf(["schedules", name])}>{name}</a>;
}

const columns: readonly Column<ScheduleView>[] = [
  {
    name: "Schedule",
    show: ({ name, job, owner, secrets }) => (
      <>
        {linkTo(name)} <div class="note">{`${job}, by ${owner}`}</div>
        {secrets !== undefined && <div class="note">secrets: {secrets?.join(", ") ?? "missing"}</div>}
      </>
    ),
    sort: ({ name }) => name,
  },
  {
    name: "Times",
    show: ({ cron, timeZone, after, isOrphaned, period }) =>
      after !== undefined ? (
        <>after {isOrphaned ? <span class="bad">{after} (deleted)</span> : linkTo(after)}</>
      ) : (
        <>
          <code>{cron}</code>{" "}
          <div class="note">{period ? `${timeZone}, a run for each ${period}` : timeZone}</div>
        </>
      ),
  },
  {
    name: "State",
    show: ({ state, pausedBy, backfill, open }) => (
      <>
        <Badge state={state} />
        {state === "paused" && <div class="note">by {pausedBy}</div>}
        {open !== undefined && <div class="bad nowrap">{`${open} missing`}</div>}
        {backfill && <div class="note">{`backfill: ${backfill.runs} to go`}</div>}
      </>
    ),
    sort: ({ state }) => state,
  },
  timeColumn("Next run", ({ nextMs }) => nextMs),
  {
    name: "Last run",
    show: ({ lastRun, results }) =>
      lastRun === null ? (
        "–"
      ) : (
        <a href={hrefOf(["jobs", lastRun.jobId])} title={lastRun.jobId}>
          <Badge state={results[lastRun.jobId] ?? lastRun.state} />
        </a>
      ),
    sort: ({ lastRun }) => lastRun?.state ?? "",
    isLabelled: true,
  },
  timeColumn("Last success", ({ lastSuccessMs }) => lastSuccessMs),
];

function actionsColumn(onChanged: (action: string) => void): Column<ScheduleView> {
  return {
    name: "Actions",
    show: ({ name, state, backfill }) => {
      const act = (action: string) => (yes: boolean) =>
        post(`/v1/schedules/${name}/${action}${yes ? "?yes=true" : ""}`).then(() => onChanged(action));
      return (
        <div class="toolbar">
          <ActionButton name="Run now" act={act("run")} />
          <ActionButton
            name={state === "active" ? "Pause" : "Resume"}
            act={act(state === "active" ? "pause" : "resume")}
          />
          {backfill && <ActionButton name="Cancel backfill" act={act("cancel")} />}
          <ActionButton name="Delete…" confirm="Confirm" act={act("delete")} />
        </div>
      );
    },
  };
}

export function Schedules({ name }: { readonly name: string | undefined }): JSX.Element {
  const version = useSignal(0);
  const refresh = (): void => {
    version.value += 1;
  };
  useEffect(() => {
    const timer = setInterval(refresh, refreshMs);
    return () => clearInterval(timer);
  }, []);
  const path = name === undefined ? "/v1/schedules" : `/v1/schedules/${encodeURIComponent(name)}`;
  const { data, error } = useData<SchedulesView | ScheduleView>(path, version.value);
  const schedules = data === undefined ? [] : "schedules" in data ? data.schedules : [data];
  const one = name === undefined ? undefined : schedules[0];
  const onChanged = (action: string): void => {
    if (action === "delete" && name !== undefined) location.hash = hrefOf(["schedules"]);
    else refresh();
  };
  const { data: me } = useData<MeView>("/v1/me");
  return (
    <>
      <h1>{name === undefined ? "Schedules" : `Schedule ${name}`}</h1>
      {error !== undefined && (
        <p class="bad" role="alert">
          {error}
        </p>
      )}
      <DataTable
        caption="Schedules"
        columns={me?.mayControl === true ? [...columns, actionsColumn(onChanged)] : columns}
        rows={schedules}
        keyOf={({ name }) => name}
        empty={
          data === undefined
            ? error === undefined
              ? "Loading…"
              : "–"
            : "No schedules yet. Create one with fanfold submit --cron."
        }
      />
      {one?.followers && (
        <p>Followed by: {one.followers.map((each, at) => [at > 0 && ", ", linkTo(each)])}</p>
      )}
      {one?.dueTimes !== undefined && one.dueTimes.length > 0 && (
        <ScheduleCalendar dueTimes={one.dueTimes} results={one.results} />
      )}
      {one?.dueTimes && (
        <MissingRuns
          name={one.name}
          dueTimes={one.dueTimes}
          results={one.results}
          onRun={me?.mayControl ? refresh : undefined}
        />
      )}
      {one?.runs && <ScheduleRuns runs={one.runs} results={one.results} />}
      <p class="note">
        Runs never overlap: a run that is due waits until the previous one has ended. A schedule is revoked
        when its owner's access is. Only its owner or an admin can change it. The times of runs are in your
        time zone, and the days of the calendar in the schedule's.
      </p>
      <JsonTwin path={path} />
    </>
  );
}
