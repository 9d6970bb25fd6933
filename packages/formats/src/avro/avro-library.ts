/** Loads `avsc`, which codes the values, when the first Avro data is used. */
import type { Type } from "avsc";

export type AvroType = Type;

export interface AvroLibrary {
  /** A union is wrapped in an object only if its values would not tell its branches apart. */
  compile(schema: unknown): AvroType;
  /** Stands for `"long"` in a schema, with bigints as values. The library's own type refuses those beyond 2^53. */
  readonly exactLong: AvroType;
}

/** The library's cursor in a buffer. It may move beyond the end. */
interface Tap {
  pos: number;
  readLong(): number;
  isValid(): boolean;
}

interface Readable {
  _read(tap: Tap): unknown;
}

let library: Promise<AvroLibrary> | undefined;

export function avroLibrary(): Promise<AvroLibrary> {
  library ??= load();
  return library;
}

async function load(): Promise<AvroLibrary> {
  const { Type, types } = (await import("avsc")).default;
  /** The library trusts an array's length, so a damaged one would exhaust the memory. */
  class BoundedArray extends types.ArrayType {
    _read(tap: Tap): unknown[] {
      const [type, items] = [this.itemsType as unknown as Readable, [] as unknown[]];
      for (let count = tap.readLong(); count !== 0 && tap.isValid(); count = tap.readLong()) {
        // A negative count is followed by the size in bytes.
        if (count < 0) tap.readLong();
        for (let left = Math.abs(count); left > 0 && tap.isValid(); left -= 1) items.push(type._read(tap));
      }
      return items;
    }
  }
  const typeHook = (schema: unknown, options: unknown): Type | undefined =>
    (schema as { type?: unknown }).type === "array" ? new BoundedArray(schema as never, options) : undefined;
  const long = types.LongType.__with({
    fromBuffer: (bytes: Buffer) => bytes.readBigInt64LE(),
    toBuffer: (value: bigint) => Buffer.from(BigInt64Array.of(value).buffer),
    fromJSON: BigInt,
    toJSON: Number,
    isValid: (value: unknown) => typeof value === "bigint",
    compare: (one: bigint, other: bigint) => Number(one > other) - Number(one < other),
  });
  // That type makes a buffer for each value. Most are small enough to be read exactly as numbers, which is much faster.
  const read = (tap: Tap): unknown => {
    const [start, value] = [tap.pos, tap.readLong()];
    if (Math.abs(value) < 2 ** 52) return BigInt(value);
    tap.pos = start;
    return (long as unknown as Readable)._read(tap);
  };
  return {
    compile: (schema) => Type.forSchema(schema as never, { typeHook }),
    exactLong: Object.create(long, { _read: { value: read } }),
  };
}

/** Yields the values that fill these bytes. @throws `Error` if they are damaged */
export function* decodedValues<T>(
  type: AvroType,
  bytes: Buffer,
  count: number,
): Generator<T, void, undefined> {
  let at = 0;
  for (let index = 0; index < count; index += 1) {
    const { value, offset } = type.decode(bytes, at);
    if (offset < 0) throw new Error("it is truncated");
    at = offset;
    yield value as T;
  }
  if (at < bytes.length) throw new Error(`${bytes.length - at} bytes are left over`);
}
