/** Reads a whole input for the one task of its stage. */
import { setTimeout } from "node:timers/promises";
import { sourceFailed, withRowNumber } from "@fanfold/formats";
import { FanfoldError, type Split } from "@fanfold/job";
import type { ChainInput } from "@fanfold/planner";
import type { RecordBatch, RecordSource } from "@fanfold/records";

type Rows = Extract<ChainInput, { type: "rows" }>["rows"];

/** How long an aborted run waits for a read in progress, after which that read closes its files by itself. */
const closingMs = 1_000;

/** The generators and streams that a run has read. A second run would silently get no rows. */
const usedUp = new WeakSet<object>();

export function wholeInput(
  input: ChainInput,
  splits: readonly Split[],
  source: RecordSource,
  signal: AbortSignal,
): RecordSource {
  if (input.type === "rows")
    return {
      batches: () => abortable(batchesOf(input.rows), signal, () => destroy(input.rows)),
      withLine: async (error) => withRowNumber(error),
    };
  let latest: Split = { ranges: [] };
  async function* inTurn(...[, memory]: Parameters<RecordSource["batches"]>): AsyncGenerator<RecordBatch> {
    for (latest of splits) yield* source.batches(latest, memory);
  }
  return {
    batches: (whole, memory) => abortable(inTurn(whole, memory), signal),
    withLine: async (error) => (await source.withLine?.(error, latest)) ?? error,
    lineNumbers: (whole) => source.lineNumbers?.(whole),
  };
}

/** An iterator is not read ahead, so it may be slow, endless, or reuse its object. */
async function* batchesOf(rows: Rows): AsyncGenerator<RecordBatch> {
  const batchOf = (records: readonly unknown[], first: number): RecordBatch => ({
    path: "from()",
    records,
    offsetOf: (index) => first + index,
    inputBytes: 0,
  });
  if (Array.isArray(rows)) return yield batchOf(rows, 0);
  if (usedUp.has(rows))
    throw new FanfoldError(
      "USAGE",
      "The generator or stream of from() has already been read. Make a new one for each run, keep its rows with toArray(), or write several outputs in one run with saveAll().",
    );
  if (["next", "pipe", "getReader", "close"].some((name) => name in rows)) usedUp.add(rows);
  let count = 0;
  try {
    for await (const row of rows) yield batchOf([row], count++);
  } catch (thrown) {
    throw sourceFailed("the iterable of from()", thrown);
  }
}

/** The iterator of a Node stream cannot end while it waits for data. */
function destroy(rows: Rows): void {
  if ("pipe" in rows && "destroy" in rows && typeof rows.destroy === "function") rows.destroy();
}

/** Ends with the signal's reason even if the input has fallen silent. */
async function* abortable(
  batches: AsyncGenerator<RecordBatch>,
  signal: AbortSignal,
  interrupt?: () => void,
): AsyncGenerator<RecordBatch> {
  let fail: (reason: unknown) => void;
  const abort = (): void => {
    fail(signal.reason);
    interrupt?.();
  };
  signal.addEventListener("abort", abort);
  try {
    for (;;) {
      signal.throwIfAborted();
      const next = await new Promise<IteratorResult<RecordBatch>>((resolve, reject) => {
        fail = reject;
        batches.next().then(resolve, reject);
      });
      if (next.done) return;
      yield next.value;
    }
  } finally {
    signal.removeEventListener("abort", abort);
    const [closing, closed] = [batches.return(undefined), new AbortController()];
    if (!signal.aborted) await closing;
    else
      await Promise.race([closing, setTimeout(closingMs, undefined, closed)]).finally(() => closed.abort());
  }
}
