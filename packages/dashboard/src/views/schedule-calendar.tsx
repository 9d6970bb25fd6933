/** The due times of one schedule, by day. */
import {
  type CalendarDay,
  type CalendarMonth,
  calendarMonths,
  type DueState,
  dueState,
  type RunResults,
} from "@fanfold/history";
import type { DueTimeSummary } from "@fanfold/scheduler";
import type { JSX } from "preact";
import { timeText } from "../figures.js";
import { post } from "../live/session.js";
import { ActionButton } from "../parts/action-button.js";
import { Section } from "../parts/section.js";
import { hrefOf } from "../place.js";

/** A mark tells the states apart without their colours. */
const marks: Readonly<Record<DueState, string>> = {
  succeeded: "✓",
  warned: "!",
  failed: "✕",
  cancelled: "○",
  missed: "–",
  waiting: "…",
  running: "›",
};
const weekdays = ["Mo", "Tu", "We", "Th", "Fr", "Sa", "Su"];

export function ScheduleCalendar({
  dueTimes,
  results,
}: {
  readonly dueTimes: readonly DueTimeSummary[];
  readonly results: RunResults;
}): JSX.Element {
  return (
    <Section title="Due times">
      <div class="calendar">
        {calendarMonths(dueTimes, results).map((month) => (
          <Month key={month.month} {...month} />
        ))}
      </div>
      <ul class="legend calendar-legend">
        {Object.entries(marks).map(([state, mark]) => (
          <li key={state}>
            <span data-due={state} aria-hidden="true">
              {mark}
            </span>{" "}
            {state}
          </li>
        ))}
      </ul>
    </Section>
  );
}

interface MissingProps {
  readonly name: string;
  readonly dueTimes: readonly DueTimeSummary[];
  readonly results: RunResults;
  /** Absent if the user may not start runs. */
  readonly onRun: (() => void) | undefined;
}

/** Lists the days and periods whose rows are missing, each with the time of its next try or a button that runs it. */
export function MissingRuns({ name, dueTimes, results, onRun }: MissingProps): JSX.Element | null {
  const lacking = dueTimes.filter(({ isOpen, retryMs }) => isOpen ?? retryMs);
  const byName = new Map(lacking.map((due) => [due.period ?? due.day, due]));
  if (byName.size === 0) return null;
  return (
    <Section title="Missing">
      <ul>
        {[...byName].map(([day, due]) => (
          <li key={day} class="toolbar">
            {`${day}: ${due.retryMs === undefined ? dueState(due, results) : `next try at ${timeText(due.retryMs)}`}`}
            {onRun && (
              <ActionButton
                name={`Run ${day}`}
                act={(yes) => post(`/v1/schedules/${name}/run?from=${day}&to=${day}&yes=${yes}`).then(onRun)}
              />
            )}
          </li>
        ))}
      </ul>
    </Section>
  );
}

function Month({ month, firstWeekday, days }: CalendarMonth): JSX.Element {
  const name = new Date(`${month}-15`).toLocaleDateString("en", { month: "long", year: "numeric" });
  return (
    <figure>
      <figcaption>{name}</figcaption>
      <ol>
        {weekdays.map((weekday) => (
          <li key={weekday} aria-hidden="true">
            {weekday}
          </li>
        ))}
        {days.map((day, index) => (
          <li key={day.date} style={index === 0 ? { gridColumnStart: firstWeekday + 1 } : undefined}>
            <Day {...day} />
          </li>
        ))}
      </ol>
    </figure>
  );
}

function Day({ date, state, jobId, text }: CalendarDay): JSX.Element {
  const number = Number(date.slice(-2));
  if (state === undefined) return <span>{number}</span>;
  const label = `${date}: ${text}`;
  const content = (
    <>
      <span aria-hidden="true">{`${number} ${marks[state]}`}</span>
      <span class="unseen">{label}</span>
    </>
  );
  return jobId === undefined ? (
    <span data-due={state} title={label}>
      {content}
    </span>
  ) : (
    <a data-due={state} title={label} href={hrefOf(["jobs", jobId])}>
      {content}
    </a>
  );
}
