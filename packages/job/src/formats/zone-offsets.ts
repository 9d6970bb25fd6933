/** Finds the offsets from UTC of local times. Temporal takes microseconds for each, so they are cached. */

import { msPerDay } from "../values/dates.js";
import { asDate, timeKindOf } from "../values/temporal.js";
import { formatInvalid } from "./format-invalid.js";

const msPerMinute = 60_000;
/** The most days or minutes that are cached for a zone. */
const spansMax = 100_000;

export class ZoneOffsets {
  static readonly #known: Map<string, ZoneOffsets> = new Map();
  readonly #zone: string;
  /** The offset of each local day since 1970; NaN if the clocks change on that day. */
  readonly #days = new Map<number, number>();
  readonly #minutes = new Map<number, number>();

  private constructor(zone: string) {
    this.#zone = zone;
  }

  /** Like `asDate`, but a `PlainDateTime` is local in this zone. */
  dateOf(value: unknown): Date | undefined {
    return asDate(
      timeKindOf(value) === "PlainDateTime"
        ? (value as Temporal.PlainDateTime).toZonedDateTime(this.#zone)
        : value,
    );
  }

  /** Returns undefined for an unknown zone. */
  static of(zone: string): ZoneOffsets | undefined {
    const known = ZoneOffsets.#known.get(zone);
    if (known !== undefined) return known;
    const offsets = new ZoneOffsets(zone);
    // Temporal would also take the zone from the text of a time.
    if (/^\d/.test(zone) || Number.isNaN(offsets.#exactly(0))) return undefined;
    ZoneOffsets.#known.set(zone, offsets);
    return offsets;
  }

  /**
   * Returns the milliseconds by which a local time is ahead of UTC; NaN outside the range of a Date. A time that occurs twice or
   * never has the offset from before that change of the clocks, which is Temporal's default.
   *
   * @param local whole milliseconds since 1970 on the local clock
   */
  at(local: number): number {
    const ofDay = this.#throughout(local, msPerDay, this.#days);
    if (!Number.isNaN(ofDay)) return ofDay;
    const ofMinute = this.#throughout(local, msPerMinute, this.#minutes);
    return Number.isNaN(ofMinute) ? this.#exactly(local) : ofMinute;
  }

  /** Returns what the local clock shows at a time; NaN if that stands for an earlier time, because the hour occurs twice. */
  localOf(time: number): number {
    const before = this.at(time - 2 * msPerDay);
    const local = time + (before === this.at(time + 2 * msPerDay) ? before : this.#atInstant(time));
    return local - this.at(local) === time ? local : Number.NaN;
  }

  /** No zone has changed its clocks and changed them back within a day, so it is enough to compare the ends of a span. */
  #throughout(local: number, spanMs: number, known: Map<number, number>): number {
    const span = Math.floor(local / spanMs);
    let offset = known.get(span);
    if (offset !== undefined) return offset;
    offset = this.#exactly(span * spanMs);
    if (offset !== this.#exactly((span + 1) * spanMs - 1)) offset = Number.NaN;
    if (known.size >= spansMax) known.clear();
    known.set(span, offset);
    return offset;
  }

  #exactly(local: number): number {
    try {
      const clock = Temporal.Instant.fromEpochMilliseconds(local).toZonedDateTimeISO("UTC").toPlainDateTime();
      return local - clock.toZonedDateTime(this.#zone).epochMilliseconds;
    } catch (error) {
      if (error instanceof RangeError) return Number.NaN;
      throw error;
    }
  }

  #atInstant(time: number): number {
    return (
      Temporal.Instant.fromEpochMilliseconds(time).toZonedDateTimeISO(this.#zone).offsetNanoseconds / 1e6
    );
  }
}

/** @throws `JOB_INVALID` unless the option is absent or names a zone */
export function checkTimeZone(owner: string, timeZone: unknown): void {
  if (timeZone !== undefined && (typeof timeZone !== "string" || ZoneOffsets.of(timeZone) === undefined))
    throw formatInvalid(`${owner}: timeZone must be the name of a time zone, such as "Europe/Berlin"`);
}
