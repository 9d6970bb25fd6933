/** Finds the manifests and files that may have a row which meets a job's conditions, by partition values and statistics. */
import {
  declaredBounds,
  type FieldBounds,
  floorDivided,
  mayMatch,
  msPerDay,
  type StoredBounds,
} from "@fanfold/formats";
import type { ColumnSpec, FieldCondition } from "@fanfold/job";
import { type DataFile, type Manifest, valueFor } from "../format/manifests.js";
import type { BoundField, Partitioning } from "../format/partitioning.js";
import { type Field, kindOf } from "../format/schema.js";
import { startMsOf, type Transform } from "../format/transforms.js";
import { fromBytes, unitsPerMsOf, type Value } from "../format/values.js";

export interface DeclaredColumn {
  readonly field: ColumnSpec;
  readonly column: Field;
}

/** The least and the greatest of some values, apart from null and NaN. */
type Range = readonly [Value, Value] | "none" | undefined;

export class FileChoice {
  readonly #required: readonly number[];
  readonly #filtered: readonly (DeclaredColumn & {
    readonly type: string;
    readonly where: FieldCondition[];
  })[];

  constructor(declared: readonly DeclaredColumn[], all: readonly FieldCondition[]) {
    const flat = declared.filter(({ column }) => typeof column.type === "string");
    this.#required = flat.flatMap(({ field, column }) => (field.isOptional ? [] : column.id));
    this.#filtered = flat
      .map((each) => ({
        ...each,
        type: each.column.type as string,
        where: all.filter(({ field }) => field === each.field.name),
      }))
      .filter(({ where }) => where.length > 0);
  }

  mayHaveFiles({ partitions }: Manifest, partitioning: Partitioning): boolean {
    if (this.#filtered.length === 0 || partitions?.length !== partitioning.fields.length) return true;
    if (partitioning.fields.some((field, at) => partitions[at]!.contains_null && this.#isRequired(field)))
      return true;
    return this.#mayMatch(partitioning, ({ type }, at) => {
      const { lower_bound: lower, upper_bound: upper } = partitions[at]!;
      return lower && upper ? [fromBytes(type, lower), fromBytes(type, upper)] : undefined;
    });
  }

  mayHaveRows(file: DataFile, partitioning: Partitioning): boolean {
    if (this.#filtered.length === 0) return true;
    const values = partitioning.valuesOf(file);
    // A null in a required field is a bad record, which the job must report.
    if (this.#required.some((id) => Number(valueFor(file.null_value_counts, id)) > 0)) return true;
    if (partitioning.fields.some((field, at) => values[at] === null && this.#isRequired(field))) return true;
    if (!this.#mayMatch(partitioning, (_, at) => (values[at] === null ? "none" : [values[at]!, values[at]!])))
      return false;
    return this.#filtered.every(({ where, ...declared }) => {
      const bounds = boundsIn(file, declared);
      return bounds !== "none" && mayMatch(where, () => bounds);
    });
  }

  #isRequired({ source, transform }: BoundField): boolean {
    return transform?.name !== "void" && this.#required.includes(source[0]?.id ?? -1);
  }

  #mayMatch({ fields }: Partitioning, rangeOf: (field: BoundField, at: number) => Range): boolean {
    return fields.every((partition, at) => {
      const { source, transform } = partition;
      if (transform === undefined || transform.name === "void") return true;
      return this.#filtered.every(({ field, column, where }) => {
        const range = source.length === 1 && source[0]!.id === column.id ? rangeOf(partition, at) : undefined;
        if (range === undefined || range === "none") return range === undefined;
        // An earlier snapshot may have a narrower type than its partitions have now.
        const type = source[0]!.type as string;
        if (transform.name === "bucket")
          return where.every((condition) => {
            const value = soleValueOf(condition, field, type);
            const bucket = value === undefined ? undefined : transform.apply(value)!;
            return bucket === undefined || (range[0] <= bucket && bucket <= range[1]);
          });
        const stored = sourceBounds(transform, type, range);
        return mayMatch(where, (): FieldBounds => stored && declaredBounds(field, stored));
      });
    });
  }
}

/** Returns the bounds of a column of single values in a file, by its statistics. */
export function boundsIn(file: DataFile, { field, column }: DeclaredColumn): FieldBounds {
  const [id, type] = [column.id, column.type as string];
  if (valueFor(file.null_value_counts, id) === file.record_count) return "none";
  const [lower, upper] = [valueFor(file.lower_bounds, id), valueFor(file.upper_bounds, id)];
  const stored = lower && upper && storedBounds(type, fromBytes(type, lower), fromBytes(type, upper));
  return stored && declaredBounds(field, stored);
}

/** Returns the only stored value that meets a condition; undefined if there may be several. */
function soleValueOf(
  { is, type: given, value }: FieldCondition,
  field: ColumnSpec,
  type: string,
): Value | undefined {
  if (is !== "===") return undefined;
  if (type === "string") return given === "string" && field.type === "string" ? value : undefined;
  if (type === "date")
    return given === "time" && field.type === "date" && Number(value) % msPerDay === 0
      ? Number(value) / msPerDay
      : undefined;
  if (!["int", "long"].includes(type) || !["int32", "bigint", "number"].includes(field.type))
    return undefined;
  if (given === "bigint") return BigInt.asIntN(64, BigInt(value));
  return given === "number" && Number.isSafeInteger(Number(value)) ? Number(value) : undefined;
}

/** Returns the bounds of the column's values in some partitions. */
function sourceBounds(
  { name, size }: Transform,
  type: string,
  [min, max]: readonly [Value, Value],
): StoredBounds | undefined {
  if (name === "identity") return storedBounds(type, min, max);
  if (name === "truncate") {
    // No condition has a character from U+D800 on.
    if (type === "string") return { kind: "text", min, max: `${max}\uffff` };
    if (type !== "int" && type !== "long") return undefined;
    const last = BigInt(max as number | bigint) + BigInt(size - 1);
    // The partition of the least integers wraps around to the greatest, also in a column that was an `int`.
    const mayWrap = [31n, 63n].some((bits) => BigInt(min as number) < 2n ** bits && last >= 2n ** bits);
    return mayWrap || size > 2 ** 30 ? undefined : { kind: "number", min, max: last };
  }
  if (name === "bucket" || name === "void") return undefined;
  // Iceberg before 0.11 put some times before 1970 into the next partition.
  const first = startMsOf(name, (min as number) <= 0 ? (min as number) - 1 : (min as number));
  const end = startMsOf(name, (max as number) + 1);
  return type === "date"
    ? { kind: "day", min: first, max: end - msPerDay }
    : { kind: "time", min: first, max: end - 1, unitsPerMs: Number(unitsPerMsOf(type)) };
}

function storedBounds(type: string, min: Value, max: Value): StoredBounds | undefined {
  const kind = kindOf(type);
  if (kind === "string" || kind === "boolean") return { kind: kind === "string" ? "text" : kind, min, max };
  if (["int", "long", "float", "double"].includes(kind)) return { kind: "number", min, max };
  if (kind === "date") return { kind: "day", min: Number(min) * msPerDay, max: Number(max) * msPerDay };
  if (!kind.startsWith("timestamp")) return undefined;
  const msOf = (time: Value): number => Number(floorDivided(time as bigint, unitsPerMsOf(type)));
  return { kind: "time", min: msOf(min), max: msOf(max), unitsPerMs: Number(unitsPerMsOf(type)) };
}
