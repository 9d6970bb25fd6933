/** Decodes a checkpoint's Parquet file. Removed files are most of a busy table's checkpoint, and are skipped unless they are wanted. */
import { openParquet, openRange, parquetBatches, rowGroupsOf } from "@fanfold/formats";
import { type InputRange, isSwitchedOff } from "@fanfold/job";
import type { Action } from "./actions.js";
import { logText } from "./log-texts.js";

const fields = ["add", "remove", "protocol", "metaData", "txn", "domainMetadata", "sidecar"].map((name) => ({
  name,
  type: "any" as const,
  isOptional: true,
}));

/** A run reads a table's log about six times, so the last checkpoint stays decoded, unless it has many actions. */
let decoded: { readonly identity: Buffer; readonly actions: readonly Action[] } | undefined;
const decodedActionsMax = 10_000;
/** A checkpoint up to this size is read whole, and recognized by its content. */
export const smallCheckpointBytes: number = 64 * 1024;

export async function* checkpointActions(
  range: InputRange,
  hasRemoved: boolean,
): AsyncGenerator<readonly Action[]> {
  if (hasRemoved) return yield* actionsIn(range, fields);
  const isSmall = range.fileBytes <= smallCheckpointBytes;
  const identity = isSmall ? await logText(range) : Buffer.from(JSON.stringify(range));
  if (decoded?.identity.equals(identity)) return yield decoded.actions;
  const end = isSmall || isSwitchedOff("listing-reuse") ? range.end : await startOfTombstones(range);
  let actions: Action[] | undefined = [];
  for await (const batch of actionsIn(
    { ...range, end },
    fields.filter(({ name }) => name !== "remove"),
  )) {
    actions =
      actions && actions.length + batch.length <= decodedActionsMax ? [...actions, ...batch] : undefined;
    yield batch;
  }
  if (actions !== undefined) decoded = { identity, actions };
}

async function* actionsIn(range: InputRange, wanted: typeof fields): AsyncGenerator<readonly Action[]> {
  using input = await openRange(range);
  const spec = { kind: "delta", fields: wanted };
  for await (const { records } of parquetBatches(spec, { ...input, skipsMalformed: false }))
    yield records as Action[];
}

/** Returns the position from which all row groups have only removed files. A row has one action, so the count of nulls proves that. */
async function startOfTombstones(range: InputRange): Promise<number> {
  // The parts of a file share its footer, which is then read only once.
  const { file, head, close } = await openRange({ ...range, end: range.end - 1 });
  const opened = await openParquet(file, head).finally(close);
  const { row_groups: stored } = opened.metadata;
  const isTombstones = ({ columns }: (typeof stored)[number]): boolean =>
    columns.some(
      ({ meta_data: meta }) =>
        meta?.path_in_schema.join() === "remove,path" && meta.statistics?.null_count === 0n,
    );
  const first = stored.findLastIndex((group) => !isTombstones(group)) + 1;
  const starts = rowGroupsOf(opened).map(({ start }) => start);
  const isInOrder =
    starts.length === stored.length && starts.every((start, at) => at === 0 || start > starts[at - 1]!);
  return (isInOrder && starts[first]) || range.end;
}
