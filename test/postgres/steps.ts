/** Runs sources and sinks in the test's own process. */
import { randomUUID } from "node:crypto";
import type { SinkTransaction, Source } from "fanfold";
import { type PostgresRow, type PostgresSinkOptions, postgresSink } from "fanfold/postgres";
import { vi } from "vitest";

export function jobOf(jobId: string = randomUUID(), output = "rows"): SinkTransaction {
  return { jobId, jobName: "job", output, params: {} };
}

/** Takes the rows through all steps of a sink. */
export async function write(
  options: PostgresSinkOptions,
  rows: Iterable<unknown>,
  job = jobOf(),
): Promise<void> {
  const sink = postgresSink(options);
  await sink.check!(job);
  try {
    await sink.prepare(job, rows as Iterable<PostgresRow>);
  } catch (error) {
    await sink.abort(job);
    throw error;
  }
  await sink.commit(job);
}

/** The rows of a source, by split. */
export async function partsOf(
  { reader }: Source<unknown>,
  params: unknown = {},
): Promise<readonly unknown[][]> {
  const parts: unknown[][] = [];
  for (const split of await reader.splits!({ params })) {
    const rows: unknown[] = [];
    for await (const row of reader.read!(split, { params })) rows.push(row);
    parts.push(rows);
  }
  return parts;
}

export async function rowsOf(source: Source<unknown>, params: unknown = {}): Promise<unknown[]> {
  return (await partsOf(source, params)).flat();
}

/** Collects what is printed as a warning, until mocks are restored. */
export function collectWarnings(): string[] {
  const warnings: string[] = [];
  vi.spyOn(console, "warn").mockImplementation(
    (text: string) => void warnings.push(text.replace(/^warning: (.*) \[\w+\]$/s, "$1")),
  );
  return warnings;
}
