/** Measures what it costs to read and group times as `Temporal.Instant`s, beside the same works with `Date`s. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { count, from, parquet } from "fanfold";
import type { BenchOptions } from "./options.js";
import { ratioOf, spreadOf } from "./statistics.js";
import { markdownTable } from "./table.js";

const [start, msPerHour, msPerDay] = [Date.UTC(2026, 0, 1), 3_600_000, 86_400_000];
/** The different times, which are five minutes apart. */
const timesMax = 100_000;

const dates = (path: string) => from(path, parquet({ fields: { at: "timestamp" } }));
const instants = (path: string) => from(path, parquet({ fields: { at: "instant" } }));

type Work = (path: string) => Promise<number>;

/** Both forms of a work give the same number. */
const works: Readonly<Record<string, readonly [withDates: Work, withInstants: Work]>> = {
  "read, and filter by a function": [
    (path) =>
      dates(path)
        .filter(({ at }) => at.getTime() % msPerHour === 0)
        .count(),
    (path) =>
      instants(path)
        .filter(({ at }) => at.epochMilliseconds % msPerHour === 0)
        .count(),
  ],
  "group by the time": [
    (path) => dates(path).groupBy("at", { n: count() }).count(),
    (path) => instants(path).groupBy("at", { n: count() }).count(),
  ],
  "group by the day in UTC": [
    (path) =>
      dates(path)
        .groupBy({ day: ({ at }) => new Date(at.getTime() - (at.getTime() % msPerDay)) }, { n: count() })
        .count(),
    (path) =>
      instants(path)
        .groupBy({ day: ({ at }) => at.toZonedDateTimeISO("UTC").toPlainDate() }, { n: count() })
        .count(),
  ],
};

function* rowsOf(rows: number): Generator<{ at: Date }> {
  for (let n = 0; n < rows; n++) yield { at: new Date(start + ((n * 7919) % timesMax) * 300_000) };
}

async function timed(work: Work, path: string): Promise<{ answer: number; seconds: number }> {
  const before = process.cpuUsage();
  const answer = await work(path);
  const { user, system } = process.cpuUsage(before);
  return { answer, seconds: (user + system) / 1e6 };
}

export async function measureInstants(
  { rows = 10_000_000, repeats }: BenchOptions,
  onRun: (text: string) => void,
): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), "fanfold-instants-"));
  const [path, lines] = [join(folder, "times.parquet"), [] as string[][]];
  try {
    await from(rowsOf(rows)).save(path, parquet({ fields: { at: "timestamp" } }));
    for (const [name, [withDates, withInstants]] of Object.entries(works)) {
      const [ofDates, ofInstants]: [number[], number[]] = [[], []];
      for (let repeat = 0; repeat < repeats; repeat += 1) {
        onRun(name);
        const [a, b] = [await timed(withDates, path), await timed(withInstants, path)];
        if (a.answer !== b.answer)
          throw new Error(`${name}: ${a.answer} with Dates, ${b.answer} with Instants`);
        ofDates.push(a.seconds);
        ofInstants.push(b.seconds);
      }
      const spreads = [spreadOf(ofDates), spreadOf(ofInstants), ratioOf(ofInstants, ofDates)];
      lines.push([name, ...spreads.map(({ median }) => median.toFixed(2))]);
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
  return markdownTable([`${rows} rows`, "Date: CPU s", "Instant: CPU s", "ratio"], lines);
}
