/** Lets a stage's tasks in one process share the tables that they build from the same segments. */

import { statSync } from "node:fs";
import { isInScript } from "@fanfold/job";
import type { Given } from "../codegen/operator.js";
import { areaOf, heldSegment } from "../segment/work-area.js";

/** The built tables. The references are weak, so that a table takes no memory from later stages. */
const built = new Map<string, WeakRef<object>>();

/** Returns the result of `build`, or the one that it gave an earlier task. Tasks must not modify it. */
export function sharedTable<T extends object>(
  { slices, bytesMax }: Given,
  build: () => T | undefined,
): T | undefined {
  // A script has one task per stage, and its `WeakRef` would keep the table until the event loop runs.
  if (isInScript()) return build();
  const places = slices.map(({ path, start, end, order }) => {
    const file = start === end || heldSegment(path) ? undefined : statSync(path, { throwIfNoEntry: false });
    return [path, start, end, order, file?.ino, file?.ctimeMs, areaOf(path)?.id];
  });
  const key = JSON.stringify([bytesMax, places]);
  const known = places.length === 0 ? undefined : (built.get(key)?.deref() as T | undefined);
  const table = known ?? build();
  for (const [other, each] of built) if (each.deref() === undefined) built.delete(other);
  if (table !== undefined) built.set(key, new WeakRef(table));
  return table;
}
