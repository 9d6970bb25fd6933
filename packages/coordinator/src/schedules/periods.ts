/**
 * The hours, days or months for which a schedule runs. A period's `dueMs` is its name read as a time in UTC. So neither the cron
 * expression nor the time zone is part of its identity, and a change of either cannot run it twice.
 */
import type { PeriodUnit } from "@fanfold/scheduler";

const hourMs = 3_600_000;
const nameLengths: Readonly<Record<PeriodUnit, number>> = { hour: 13, day: 10, month: 7 };

/** The days of a time zone. */
interface Zone {
  dayOf(ms: number): string;
  startOf(day: string): number;
}

export class Periods {
  readonly unit: PeriodUnit;
  readonly #zone: Zone;

  constructor(unit: PeriodUnit, zone: Zone) {
    this.unit = unit;
    this.#zone = zone;
  }

  /** Returns the period that a name gives, and its unit; undefined if the text is no name. */
  static parse(name: string): { readonly unit: PeriodUnit; readonly dueMs: number } | undefined {
    const unit = (["hour", "day", "month"] as const).find((each) => nameLengths[each] === name.length);
    const dueMs = Date.parse(name + "1970-01-01T00:00Z".slice(name.length));
    return unit && dueMs > 24 * hourMs && new Date(dueMs).toISOString().startsWith(name)
      ? { unit, dueMs }
      : undefined;
  }

  /** Returns the period in which an instant lies. Hours are those of UTC, because local ones repeat. */
  at(ms: number): number {
    if (this.unit === "hour") return Math.floor(ms / hourMs) * hourMs;
    return Date.parse(this.#zone.dayOf(ms).slice(0, nameLengths[this.unit]));
  }

  /** Returns the last period that is complete at an instant. */
  before(ms: number): number {
    return this.shifted(this.at(ms), -1);
  }

  shifted(dueMs: number, count: number): number {
    if (this.unit !== "month") return dueMs + count * hourMs * (this.unit === "day" ? 24 : 1);
    const date = new Date(dueMs);
    return date.setUTCMonth(date.getUTCMonth() + count);
  }

  nameOf(dueMs: number): string {
    return periodName(this.unit, dueMs);
  }

  startOf(dueMs: number): number {
    return this.unit === "hour" ? dueMs : this.#zone.startOf(periodName("day", dueMs));
  }

  endOf(dueMs: number): number {
    return this.startOf(this.shifted(dueMs, 1));
  }

  paramsOf(dueMs: number): Record<"period" | "periodStart" | "periodEnd", string> {
    return {
      period: this.nameOf(dueMs),
      periodStart: new Date(this.startOf(dueMs)).toISOString(),
      periodEnd: new Date(this.endOf(dueMs)).toISOString(),
    };
  }
}

export function periodName(unit: PeriodUnit, dueMs: number): string {
  return new Date(dueMs).toISOString().slice(0, nameLengths[unit]);
}
