/** Schemas of the state that a job's outputs had when its inputs were listed. */
import type { Basis, Load, OutputOptions } from "@fanfold/job";
import * as v from "valibot";

const whole = v.pipe(v.number(), v.safeInteger(), v.minValue(0));

export const load: v.GenericSchema<unknown, Load> = v.strictObject({
  from: whole,
  to: whole,
  ahead: v.array(whole),
  files: whole,
  waiting: whole,
  rows: v.exactOptional(
    v.strictObject({ found: v.exactOptional(whole), waiting: v.exactOptional(whole), hasFiles: v.boolean() }),
  ),
});

export const once: v.GenericSchema<unknown, NonNullable<OutputOptions["once"]>> = v.strictObject({
  name: v.string(),
  key: v.string(),
  folders: v.exactOptional(v.array(v.string())),
  knownBy: v.picklist(["folder", "sinks", "nobody"]),
});

// A record schema would drop a column named `constructor`, which would widen what the run deletes.
export const partition: v.GenericSchema<unknown, NonNullable<OutputOptions["partition"]>> = v.custom<
  Record<string, string>
>(
  (value) =>
    typeof value === "object" &&
    value !== null &&
    !Array.isArray(value) &&
    Object.keys(value).length > 0 &&
    Object.values(value).every((each) => typeof each === "string"),
);

export const basis: v.GenericSchema<unknown, Basis> = v.strictObject({
  tables: v.array(
    v.strictObject({
      root: v.string(),
      version: v.number(),
      isRead: v.boolean(),
      snapshot: v.exactOptional(v.string()),
    }),
  ),
  load: v.exactOptional(load),
  isRepeat: v.exactOptional(v.literal(true)),
  digest: v.exactOptional(whole),
  isEmpty: v.exactOptional(v.literal(true)),
  adopted: v.exactOptional(v.array(v.strictObject({ output: v.string(), mark: whole }))),
  changed: v.exactOptional(v.string()),
  origin: v.exactOptional(
    v.strictObject({
      asked: v.string(),
      names: v.exactOptional(v.array(v.array(v.string()))),
      found: v.exactOptional(v.string()),
    }),
  ),
  sinks: v.array(v.strictObject({ output: v.string(), description: v.string() })),
});
