/** Compares the time zone of a task with that of the client, because functions such as `getDate()` depend on it. */

export interface TimeZone {
  readonly name: string;
  /** The offsets in summer and winter of several years. Names would differ for equal zones, such as UTC and Etc/UTC. */
  readonly offsets: string;
}

export function ownTimeZone(): TimeZone {
  const times = [1990, 2010, 2025].flatMap((year) => [Date.UTC(year, 0), Date.UTC(year, 6)]);
  return {
    name: new Intl.DateTimeFormat().resolvedOptions().timeZone,
    offsets: times.map((time) => new Date(time).getTimezoneOffset()).join(),
  };
}

export function timeZoneWarning(client: TimeZone): string | undefined {
  const own = ownTimeZone();
  if (own.offsets === client.offsets) return undefined;
  return `The job uses local time, and its tasks run in the time zone ${own.name}, not in ${client.name} as the command does. Use UTC methods such as getUTCDate(), or set TZ for the tasks, as with --conf spark.executorEnv.TZ=${client.name} on Spark.`;
}
