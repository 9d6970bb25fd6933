/** Computes the due times of a cron expression in a time zone. With periods, only the first time in each period is due. */
import { FanfoldError } from "@fanfold/job";
import type { PeriodUnit } from "@fanfold/scheduler";
import { Cron } from "croner";
import { Periods } from "./periods.js";

export const dayMs: number = 24 * 3_600_000;

/** The time that the run of an appending schedule stands for. */
export interface Span {
  readonly key: string;
  readonly startMs: number;
  readonly endMs: number;
}

/** An expression is judged by its first due times after a fixed date, so that it implies the same period in every year. */
const sample = { fromMs: Date.UTC(2001, 0, 1), count: 12 } as const;

export class DueTimes {
  readonly periods: Periods | undefined;
  readonly #cron: Cron;
  readonly #timeZone: string;
  #implied: { readonly periods: Periods | undefined } | undefined;

  /** @throws `USAGE` for an invalid expression or time zone */
  constructor({ cron, timeZone }: { readonly cron: string; readonly timeZone: string }, period?: PeriodUnit) {
    this.periods = period && new Periods(period, this);
    try {
      // Like the cron library, `Intl` also knows names such as PST, which Temporal refuses.
      this.#timeZone = new Intl.DateTimeFormat("en", { timeZone }).resolvedOptions().timeZone;
    } catch {
      const message = `${JSON.stringify(timeZone)} is not a time zone. Use a name such as Europe/Berlin or UTC.`;
      throw new FanfoldError("USAGE", message);
    }
    try {
      // The library would take a text with a colon for a single date.
      if (cron.includes(":")) throw new Error("it looks like a date");
      this.#cron = new Cron(cron, { timezone: timeZone, fixedTimeRule: "no-wildcard" });
    } catch (cause) {
      const why = (cause as Error).message.replace(/^CronPattern: |\.$/g, "");
      const message = `${JSON.stringify(cron)} is not a cron expression: ${why}. The fields are minute, hour, day, month and weekday, as in "30 2 * * *".`;
      throw new FanfoldError("USAGE", message, { cause });
    }
  }

  /** Set if the expression has six fields and a `?` where EventBridge has one. Quartz's form, with the `?` one field later, is read correctly. */
  get warning(): string | undefined {
    const cron = this.#cron.getPattern() ?? "";
    const fields = cron.trim().split(/\s+/);
    if (fields.length !== 6 || (fields[2] !== "?" && fields[4] !== "?")) return undefined;
    return `${JSON.stringify(cron)} looks like an expression of EventBridge, but the first of six fields is the second here, not the minute. Leave out the year, and write weekdays by name.`;
  }

  /** Returns the first due time after `afterMs`; `null` if there is none. */
  next(afterMs: number): number | null {
    const cronAfter = (ms: number): number | null => this.#cron.nextRun(new Date(ms))?.getTime() ?? null;
    const [nextMs, { periods }] = [cronAfter(afterMs), this];
    if (nextMs === null || periods === undefined) return nextMs;
    const own = periods.at(nextMs);
    return cronAfter(periods.startOf(own) - 1) === nextMs ? nextMs : cronAfter(periods.endOf(own) - 1);
  }

  /** The longest periods in which the expression is due at most once: days for `30 2 * * *`, and none for every five minutes. */
  get implied(): Periods | undefined {
    if (this.#implied === undefined) {
      const times = this.between(sample.fromMs, Number.POSITIVE_INFINITY, sample.count);
      const all = (["month", "day", "hour"] as const).map((unit) => new Periods(unit, this));
      const periods = all.find((each) => new Set(times.map((ms) => each.at(ms))).size === times.length);
      this.#implied = { periods };
    }
    return this.#implied.periods;
  }

  /** Returns the implied period of a time, or else just that time. Its key differs from that of `--period`, whose run comes a period later. */
  spanOf(ms: number): Span {
    const instant = { key: `due ${new Date(ms).toISOString()}`, startMs: ms, endMs: ms + 1 };
    const { implied } = this;
    if (implied === undefined) return instant;
    const own = implied.at(ms);
    const startMs = implied.startOf(own);
    // A change of the clocks can put a second due time into a period. It must not count as a repeat.
    if ((this.next(startMs - 1) ?? ms) < ms && this.next(ms - 1) === ms) return instant;
    return { key: `due ${implied.nameOf(own)}`, startMs, endMs: implied.endOf(own) };
  }

  /** Returns what the run of a due time is recorded under: its period, or else that time. */
  runOf(ms: number): number {
    return this.periods?.before(ms) ?? ms;
  }

  /** Returns the day of a result of `runOf`. */
  dayOfRun(dueMs: number): string {
    const unit = this.periods?.unit ?? "hour";
    return unit === "hour" ? this.dayOf(dueMs) : new Date(dueMs).toISOString().slice(0, 10);
  }

  /** Returns the period of a result of `runOf`, or else its day. */
  nameOfRun(dueMs: number): string {
    return this.periods?.nameOf(dueMs) ?? this.dayOf(dueMs);
  }

  /** Returns the due times from `fromMs` up to but without `endMs`, and at most `countMax` of them. */
  between(fromMs: number, endMs: number, countMax: number): number[] {
    const times: number[] = [];
    for (
      let ms = this.next(fromMs - 1);
      ms !== null && ms < endMs && times.length < countMax;
      ms = this.next(ms)
    )
      times.push(ms);
    return times;
  }

  /** Returns the date of a time in this zone, such as `2027-03-01`. */
  dayOf(ms: number): string {
    const instant = Temporal.Instant.fromEpochMilliseconds(Math.floor(ms));
    return instant.toZonedDateTimeISO(this.#timeZone).toPlainDate().toString();
  }

  /** Returns the first millisecond of a date in this zone. A change of the clocks may skip midnight. */
  startOf(day: string): number {
    return Temporal.PlainDate.from(day).toZonedDateTime(this.#timeZone).epochMilliseconds;
  }

  /** Like `next`. @throws `USAGE` if there is none */
  first(afterMs: number): number {
    const nextMs = this.next(afterMs);
    if (nextMs !== null) return nextMs;
    throw new FanfoldError(
      "USAGE",
      `The cron expression ${JSON.stringify(this.#cron.getPattern())} is never due.`,
    );
  }

  /**
   * Returns the latest due time up to `nowMs`, or `dueMs` if none is later. It bisects, because an outage may have passed millions of
   * them.
   */
  latest(dueMs: number, nowMs: number): number {
    let latestMs = dueMs;
    for (
      let [probeMs, endMs] = [dueMs, nowMs];
      latestMs < endMs;
      probeMs = Math.floor((latestMs + endMs) / 2)
    ) {
      const nextMs = this.next(probeMs);
      if (nextMs !== null && nextMs <= nowMs && nextMs > latestMs) latestMs = nextMs;
      else endMs = probeMs;
    }
    return latestMs;
  }
}
