/** Computes the due times of a cron expression in a time zone. */
import { FanfoldError } from "@fanfold/job";
import { Cron } from "croner";

export class DueTimes {
  readonly #cron: Cron;

  /** @throws `USAGE` for an invalid expression or time zone */
  constructor({ cron, timeZone }: { readonly cron: string; readonly timeZone: string }) {
    try {
      new Intl.DateTimeFormat("en", { timeZone });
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
    return this.#cron.nextRun(new Date(afterMs))?.getTime() ?? null;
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
   * Returns the latest due time from `dueMs` up to `nowMs`. It bisects, because an outage may have passed millions of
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
