/** Estimates the disk that a job's shuffles take, from its plan and the sizes of its files. */
import { type Plan, readsOf, type Split } from "@fanfold/job";

/** Shuffled bytes per input byte. The first is measured on TPC-H rows; the second assumes that files compress 3.5 times. */
const shuffledPerByte = { plain: 0.7, compressed: 2.5 };
const compressedName = /\.(?:parquet|pq|orc|avro|xlsx|gz|gzip|tgz|bz2|zst|lz4|snappy|zip)$/i;
/** Earlier rounds of a loop are dropped. */
const roundsKept = 3;

/**
 * Assumes that no step drops rows or fields. Aggregations count as nothing, since their size follows the number of keys,
 * which no plan knows.
 *
 * @param aggregates whether the shuffle for a step, or that of a job without steps, is aggregated before it is written
 */
export function temporaryBytesOf(
  { stages }: Plan,
  splits: readonly (readonly Split[])[],
  aggregates: (step: number | undefined) => boolean,
): number {
  const written: (readonly number[])[] = [];
  for (const stage of stages) {
    const { input, output, steps, values = [] } = stage;
    const read =
      input.type === "splits"
        ? shuffledBytesOf(splits[input.source ?? 0] ?? [])
        : sumOf(
            readsOf(stage)
              .slice(values.length)
              .map(({ from }) => written[from.at(-1)!.stage]![from.at(-1)!.exchange]!),
          );
    const exchanges = output.type === "shuffle" ? (output.exchanges ?? [{ partitions: "all" }]) : [];
    written.push(
      exchanges.map(({ partitions }, index) =>
        partitions === "all" && !aggregates(steps?.exchanges[index]?.by) ? read : 0,
      ),
    );
  }
  return Math.round(sumOf(stages.flatMap(({ id, round = 0 }) => (round > roundsKept ? [] : written[id]!))));
}

function shuffledBytesOf(splits: readonly Split[]): number {
  return sumOf(
    splits
      .flatMap(({ ranges }) => ranges)
      .map(
        ({ path, start, end }) =>
          (end - start) * shuffledPerByte[compressedName.test(path) ? "compressed" : "plain"],
      ),
  );
}

function sumOf(numbers: readonly number[]): number {
  return numbers.reduce((sum, each) => sum + each, 0);
}
