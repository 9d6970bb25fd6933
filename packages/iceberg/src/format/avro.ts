/**
 * Reads and writes Avro files whose fields have ids. The library codes the records. Its file streams are not used, because they
 * drop the ids from the schema.
 */
import { createHash } from "node:crypto";
import { deflateRawSync } from "node:zlib";
import type { Type } from "avsc";
import { decompressed } from "./decompressed.js";

export type AvroSchema = string | readonly AvroSchema[] | AvroObject;

export interface AvroObject {
  readonly type: AvroSchema;
  readonly name?: string;
  readonly fields?: readonly AvroField[];
  readonly items?: AvroSchema;
  readonly [attribute: string]: unknown;
}

export interface AvroField {
  readonly name: string;
  readonly type: AvroSchema;
  readonly "field-id"?: number;
  readonly default?: null;
}

/** Returns a field's name in records, given its id. With `isExact`, its 64-bit integers are bigints. */
export type Naming = (
  id: number | undefined,
) => { readonly name: string; readonly isExact: boolean } | undefined;

interface Header {
  readonly magic: Buffer;
  readonly meta: Readonly<Record<string, Buffer>>;
  readonly sync: Buffer;
}

const magic = Buffer.from("Obj\x01");
const recordsPerBlock = 1000;
/** Compiling a schema takes longer than reading a small manifest, and the manifests of a table share a few. */
const compiled = new Map<string, Type>();
const compiledMax = 64;

let library: ReturnType<typeof load> | undefined;

async function load(): Promise<
  Record<"header" | "block" | "exact", Type> & { compile(schema: unknown): Type }
> {
  const { Type, types } = (await import("avsc")).default;
  const compile = (schema: unknown): Type => Type.forSchema(schema as never, { wrapUnions: false });
  const fixed = (name: string, size: number): object => ({ name, type: { type: "fixed", name, size } });
  const record = (name: string, ...fields: object[]): Type => compile({ type: "record", name, fields });
  const meta = { name: "meta", type: { type: "map", values: "bytes" } };
  const [count, data] = [
    { name: "count", type: "long" },
    { name: "data", type: "bytes" },
  ];
  const exact = types.LongType.__with({
    fromBuffer: (bytes: Buffer) => bytes.readBigInt64LE(),
    toBuffer: (value: bigint) => Buffer.from(BigInt64Array.of(value).buffer),
    fromJSON: BigInt,
    toJSON: Number,
    isValid: (value: unknown) => typeof value === "bigint",
    compare: (one: bigint, other: bigint) => Number(one > other) - Number(one < other),
  });
  const header = record("header", fixed("magic", magic.length), meta, fixed("sync", 16));
  return { compile, exact, header, block: record("block", count, data, fixed("sync", 16)) };
}

/** Compiles a schema with other names for its fields, which leaves its encoding the same. */
async function typeOf(text: string, naming: Naming): Promise<Type> {
  library ??= load();
  const { compile, exact } = await library;
  const renamed = (schema: AvroSchema, isExact: boolean): unknown => {
    if (typeof schema === "string") return isExact && schema === "long" ? exact : schema;
    if (Array.isArray(schema)) return schema.map((each) => renamed(each, isExact));
    const { type, name, namespace, size, fields, items } = schema as AvroObject;
    if (items !== undefined) return { type, items: renamed(items, isExact) };
    if (fields === undefined)
      return type === "long"
        ? renamed(type, isExact)
        : size === undefined
          ? schema
          : { type, name, namespace, size };
    const own = fields.map((field, at) => {
      const known = naming(field["field-id"]) ?? { name: `unknown${at}`, isExact: true };
      return {
        name: known.name,
        type: renamed(field.type, known.isExact),
        ...(field.default === null && { default: null }),
      };
    });
    return { type, name, namespace, fields: own };
  };
  if (compiled.size >= compiledMax) compiled.clear();
  return compiled.getOrInsertComputed(text, () => compile(renamed(JSON.parse(text), false)));
}

/** Yields the records of each block. All calls must have the same naming. @throws `Error` if the file is damaged */
export async function* avroBlocks<T>(bytes: Buffer, naming: Naming): AsyncGenerator<T[]> {
  if (!bytes.subarray(0, magic.length).equals(magic)) throw new Error("it is not an Avro file");
  library ??= load();
  const { header, block } = await library;
  const file = new Records(bytes);
  const { meta, sync } = file.next<Header>(header);
  const type = await typeOf(String(meta["avro.schema"]), naming);
  const codec = String(meta["avro.codec"] ?? "null");
  while (!file.hasEnded) {
    const stored = file.next<{ count: number; data: Buffer; sync: Buffer }>(block);
    if (!stored.sync.equals(sync)) throw new Error("a block does not end in the file's marker");
    const records = new Records(await decompressed(codec, stored.data));
    yield Array.from({ length: stored.count }, () => records.next<T>(type));
  }
}

/** The same records give the same bytes. */
export async function avroFile(
  schema: AvroSchema,
  records: readonly unknown[],
  { naming, notes }: { readonly naming: Naming; readonly notes: Readonly<Record<string, string>> },
): Promise<Buffer> {
  const text = JSON.stringify(schema);
  const [type, { header, block }] = [await typeOf(text, naming), await library!];
  const entries = Object.entries({ ...notes, "avro.schema": text, "avro.codec": "deflate" });
  const meta = Object.fromEntries(entries.map(([key, value]) => [key, Buffer.from(value)]));
  const sync = createHash("sha256").update(text).digest().subarray(0, 16);
  const parts = [header.toBuffer({ magic, meta, sync })];
  for (let first = 0; first < records.length; first += recordsPerBlock) {
    const encoded = records.slice(first, first + recordsPerBlock).map((record) => type.toBuffer(record));
    parts.push(block.toBuffer({ count: encoded.length, data: deflateRawSync(Buffer.concat(encoded)), sync }));
  }
  return Buffer.concat(parts);
}

class Records {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  get hasEnded(): boolean {
    return this.#at === this.#bytes.length;
  }

  next<T>(type: Type): T {
    const { value, offset } = type.decode(this.#bytes, this.#at);
    if (offset < 0) throw new Error("it is truncated");
    this.#at = offset;
    return value as T;
  }
}
