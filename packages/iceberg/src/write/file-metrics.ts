/** Takes the statistics of a new data file from its footer, and checks that the footer has the table's field ids. */
import { FanfoldError } from "@fanfold/job";
import { bytesOf, wholeFile } from "@fanfold/stores";
import type { DataFile } from "../format/manifests.js";
import { kindOf } from "../format/schema.js";
import { compare, fromBytes, toBytes, type Value } from "../format/values.js";
import { idsOf } from "./column-fit.js";
import type { TableLayout } from "./table-layout.js";

/**
 * The footer as Thrift has it, by the numbers of `parquet.thrift`. The library's own decoding would round the bounds of times
 * and decimals.
 */
interface Footer {
  readonly field_2: readonly { readonly field_1?: number; readonly field_9?: number }[];
  readonly field_4: readonly { readonly field_1: readonly { readonly field_3: Chunk }[] }[];
}

interface Chunk {
  /** The number of values, and the stored size. */
  readonly field_5: bigint;
  readonly field_7: bigint;
  /** The offsets of the first data page and of the dictionary. */
  readonly field_9: bigint;
  readonly field_11?: bigint;
  /** The number of nulls, the maximum and the minimum. */
  readonly field_12?: {
    readonly field_3?: bigint;
    readonly field_5?: Uint8Array;
    readonly field_6?: Uint8Array;
  };
}

type Metrics = Omit<
  DataFile,
  "file_path" | "file_format" | "partition" | "record_count" | "file_size_in_bytes"
>;

export async function metricsOf(path: string, { forms, measured }: TableLayout): Promise<Metrics> {
  const { field_2: schema, field_4: groups } = await footerOf(path);
  const [found, wanted] = [schema.flatMap(({ field_9: id }) => id ?? []), forms.flatMap(idsOf)];
  // Other programs could not read such a file, and so not the table.
  if (String(found.sort()) !== String(wanted.sort()))
    throw new FanfoldError("INTERNAL", `${path} has the field ids ${found}, but its table has ${wanted}`);
  const leaves = schema.filter(({ field_1: type }) => type !== undefined);
  const columns = leaves.map(({ field_9: id }, at) => {
    const chunks = groups.map((group) => group.field_1[at]!.field_3);
    return {
      id: id!,
      bytes: sumOf(chunks.map((each) => each.field_7)),
      ...statisticsOf(chunks, measured[id!]),
    };
  });
  const byField = <T>(
    pick: (column: (typeof columns)[number]) => T | undefined,
  ): { key: number; value: T }[] =>
    columns.flatMap((column) => (pick(column) === undefined ? [] : { key: column.id, value: pick(column)! }));
  return {
    column_sizes: byField(({ bytes }) => bytes),
    value_counts: byField(({ values }) => values),
    null_value_counts: byField(({ nulls }) => nulls),
    nan_value_counts: byField(({ nans }) => nans),
    lower_bounds: byField(({ lower }) => lower),
    upper_bounds: byField(({ upper }) => upper),
    split_offsets: groups.map(({ field_1: [first] }) =>
      Number(first!.field_3.field_11 ?? first!.field_3.field_9),
    ),
  };
}

function statisticsOf(
  chunks: readonly Chunk[],
  measured: TableLayout["measured"][number] | undefined,
): Partial<Record<"values" | "nulls" | "nans", number> & Record<"lower" | "upper", Buffer>> {
  if (measured === undefined) return {};
  const [values, { type, mode }] = [sumOf(chunks.map((each) => each.field_5)), measured];
  // A row group with a NaN has no statistics.
  if (chunks.some((each) => each.field_12?.field_3 === undefined)) return { values };
  const nulls = sumOf(chunks.map((each) => each.field_12!.field_3!));
  const counts = { values, nulls, ...(["float", "double"].includes(type) && { nans: 0 }) };
  const filled = chunks.flatMap(({ field_5: count, field_12: own }) => (own!.field_3 === count ? [] : own!));
  if (mode === "counts" || filled.length === 0 || filled.some((each) => !each.field_5 || !each.field_6))
    return counts;
  const lower = filled.map((each) => boundOf(type, each.field_6!)).sort(compare)[0]!;
  const upper = filled
    .map((each) => boundOf(type, each.field_5!))
    .sort(compare)
    .at(-1)!;
  return { ...counts, lower: toBytes(type, lower), upper: toBytes(type, upper) };
}

/** Parquet encodes a bound as Iceberg does, except that it keeps short decimals in little-endian integers. */
function boundOf(type: string, stored: Uint8Array): Value {
  const bytes = Buffer.from(stored);
  return fromBytes(kindOf(type) === "decimal" && bytes.length <= 8 ? "long" : type, bytes);
}

function sumOf(counts: readonly bigint[]): number {
  return Number(counts.reduce((sum, count) => sum + count, 0n));
}

async function footerOf(path: string): Promise<Footer> {
  const { deserializeTCompactProtocol } = await import("hyparquet/src/thrift.js");
  const file = await wholeFile(path);
  const length = (await bytesOf({ ...file, start: file.end - 8 })).readUInt32LE();
  const bytes = new Uint8Array(await bytesOf({ ...file, start: file.end - 8 - length }));
  return deserializeTCompactProtocol({ view: new DataView(bytes.buffer), offset: 0 }) as unknown as Footer;
}
