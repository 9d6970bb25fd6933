/** Matches the results of `mapBatches` with their rows if the function has reordered its batch in place. */
import { warnJob } from "@fanfold/job";
import { sortsFirst } from "@fanfold/planner";

const unsureOrder =
  "The function of mapBatches() has changed the order of its batch. It is unclear which row each result belongs to. Reorder a copy, and return the results in the original order.";

/**
 * Returns the results of a batch function `f` in the original order of `rows`. If `f` begins by sorting its
 * batch in place, its results must be in the sorted order, so they are rearranged. If it reorders the batch
 * in any other way, it may have remembered the original order, so the results stay as they are, with a
 * warning.
 */
export function inOrderOfRows(
  returned: unknown,
  batch: readonly unknown[],
  rows: readonly unknown[],
  f: (...given: never[]) => unknown,
): unknown {
  if (rows.length < 2 || !Array.isArray(returned) || returned.length !== rows.length) return returned;
  if (rows.every((row, index) => Object.is(row, batch[index]))) return returned;
  const places = new Map(batch.map((row, index) => [row, index]));
  // A row that is no longer in the batch was removed by the function, or replaced by its result.
  const hasAllRows = rows.every((row) => places.has(row));
  const isSorted = sortsFirst(f);
  if (hasAllRows && isSorted) return rows.map((row) => returned[places.get(row)!]);
  if (hasAllRows || isSorted) warnJob({ code: "OBJECT_SHARED", text: unsureOrder });
  return returned;
}
