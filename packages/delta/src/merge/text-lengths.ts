/**
 * Checks the lengths of `VARCHAR(n)` and `CHAR(n)` columns. The protocol knows only strings, and Spark notes the length in a
 * field's metadata. It checks that length whenever it rewrites a file, so one long text would make its updates fail.
 */

import { parquetBatches } from "@fanfold/formats";
import { FanfoldError } from "@fanfold/job";
import { paced } from "@fanfold/stores";
import { type AddAction, decodedPath } from "../log/actions.js";
import type { Snapshot } from "../log/snapshot.js";
import { openTableFile } from "../read/delta-records.js";
import { columnsOf, type LoggedField } from "../schema/delta-schema.js";

interface Limit {
  readonly name: string;
  /** The type as Spark notes it, such as `varchar(3)` or `array<char(2)>`. */
  readonly type: string;
  /** The fields that lead to the text, if it is in a struct. */
  readonly keys: readonly string[];
  readonly lengthMax: number;
}

/** @throws `VALUE_UNSUPPORTED` */
export async function checkTextLengths(snapshot: Snapshot, added: readonly AddAction[]): Promise<void> {
  const { root, metadata } = snapshot;
  const limits = metadata === undefined ? [] : limitsOf(JSON.parse(metadata.schemaString).fields);
  const check = (limit: Limit, value: unknown, depth = 0): void => {
    if (Array.isArray(value)) for (const element of value) check(limit, element, depth);
    else if (typeof value === "object" && value !== null && depth < limit.keys.length)
      check(limit, Reflect.get(value, limit.keys[depth]!), depth + 1);
    if (typeof value !== "string" || value.length <= limit.lengthMax) return;
    // Spark counts code points, and cuts off blanks at the end.
    const { length } = [...value.replace(/(?<! ) +$/, "")];
    if (length <= limit.lengthMax) return;
    const message = `The Delta table ${root} has "${limit.name}" as ${limit.type}, but the job writes a text of ${length} characters, which begins with ${JSON.stringify(value.slice(0, 40))}. Shorten it in the job, or widen the column.`;
    throw new FanfoldError("VALUE_UNSUPPORTED", message, { details: { path: root, retry: "never" } });
  };
  if (limits.length === 0) return;
  const columns = columnsOf(snapshot).filter(({ name }) => limits.some((limit) => limit.name === name));
  const keyOf = (limit: Limit): string => columns.find(({ name }) => name === limit.name)!.stored;
  for (const { path, size, partitionValues } of added) {
    for (const limit of limits) check(limit, partitionValues[keyOf(limit)]);
    const stored = limits.filter((limit) => !Object.hasOwn(partitionValues, keyOf(limit)));
    if (stored.length === 0) continue;
    const fields = [...new Set(stored.map(({ name }) => name))].map((name) => ({
      name,
      type: "any" as const,
      isOptional: true,
    }));
    const range = { path: `${root}/${decodedPath(path)}`, start: 0, end: size, fileBytes: size };
    using input = await openTableFile(range, columns, {});
    for await (const { records } of parquetBatches(
      { kind: "delta", fields },
      { ...input, skipsMalformed: false },
    ))
      for await (const limit of paced(stored))
        for (const row of records as Record<string, unknown>[]) check(limit, row[limit.name]);
  }
}

/** Returns the names of the `CHAR(n)` columns. Spark pads their values with blanks, and ignores those in comparisons. */
export function paddedColumnsOf(snapshot: Snapshot | undefined): string[] {
  const limits =
    snapshot?.metadata === undefined ? [] : limitsOf(JSON.parse(snapshot.metadata.schemaString).fields);
  return limits.filter(({ type }) => /^char\(/i.test(type)).map(({ name }) => name);
}

function limitsOf(fields: readonly LoggedField[]): Limit[] {
  return fields.flatMap(({ name, metadata }) => {
    const type = String(metadata?.["__CHAR_VARCHAR_TYPE_STRING"]);
    // For each open bracket, the name of the current field, if it belongs to a struct.
    const open: string[][] = [];
    return [...type.matchAll(/[<>]|`?([^<>,:`\s]+)`?:|char\((\d+)\)/gi)].flatMap(([text, key, digits]) => {
      if (digits !== undefined) return { name, type, keys: open.flat(), lengthMax: Number(digits) };
      if (text !== "<") open.pop();
      if (text !== ">") open.push(key === undefined ? [] : [key]);
      return [];
    });
  });
}
