/** Functions of another file, of which the planner sees nothing. Each takes a time in all its forms. */
type Day = Date | Temporal.PlainDate;
type Time = Date | Temporal.Instant | Temporal.ZonedDateTime;

export function instantOf(time: Time): Temporal.Instant {
  if (time instanceof Date) return time.toTemporalInstant();
  return time instanceof Temporal.ZonedDateTime ? time.toInstant() : time;
}

export const zonedOf = (time: Time): Temporal.ZonedDateTime =>
  instantOf(time).toZonedDateTimeISO(Temporal.Now.timeZoneId());

export const weekdayOf = (day: Day): number => (day instanceof Date ? day.getDay() : day.dayOfWeek % 7);
export const hourOf = (time: Time): number => (time instanceof Date ? time.getHours() : zonedOf(time).hour);
export const rebuilt = <T extends object>(row: T): T => Object.fromEntries(Object.entries(row)) as T;
