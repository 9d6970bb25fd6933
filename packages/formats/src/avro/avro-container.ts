/**
 * Reads and writes the frame of an Avro file ("Object Container Files" in the specification): a header, and blocks that each end in
 * the header's marker. The library's file streams cannot begin in the middle, and drop the attributes of a schema.
 */
import { createHash } from "node:crypto";
import { deflateRawSync } from "node:zlib";
import { blockBytesMax, decompressed } from "./avro-codecs.js";
import { type AvroType, avroLibrary, decodedValues } from "./avro-library.js";

export const avroMagic: Buffer = Buffer.from("Obj\x01");
const markerBytes = 16;
const recordsPerBlock = 1000;

interface Header {
  readonly meta: readonly { readonly key: string; readonly value: Buffer }[];
  readonly marker: Buffer;
}

export interface AvroBlock {
  /** The block's place in the file, as it is stored. */
  readonly start: number;
  readonly end: number;
  readonly count: number;
  /** @throws `Error` in the iteration if the block is damaged */
  records<T>(type: AvroType): Iterable<T>;
}

let frames: Promise<Record<"header" | "block", AvroType>> | undefined;

function frameTypes(): NonNullable<typeof frames> {
  frames ??= avroLibrary().then(({ compile }) => {
    const fixed = (name: string, size: number): object => ({ type: "fixed", name, size });
    const record = (name: string, fields: object): object => ({
      type: "record",
      name,
      fields: Object.entries(fields).map(([name, type]) => ({ name, type })),
    });
    const marker = fixed("marker", markerBytes);
    // A map is encoded like an array of its entries.
    const meta = { type: "array", items: record("entry", { key: "string", value: "bytes" }) };
    return {
      header: compile(record("header", { magic: fixed("magic", avroMagic.length), meta, marker })),
      block: compile(record("block", { count: "long", data: "bytes", marker })),
    };
  });
  return frames;
}

/** All methods throw an `Error` if the file is damaged. */
export class AvroContainer {
  readonly #more: () => Promise<Buffer | undefined>;
  /** The bytes that are read but not used, and their place in the file. */
  #rest: Buffer = Buffer.alloc(0);
  #position = 0;
  #header!: Header;

  private constructor(more: () => Promise<Buffer | undefined>) {
    this.#more = more;
  }

  /** @param more returns the file's next bytes; undefined at its end */
  static async open(more: () => Promise<Buffer | undefined>): Promise<AvroContainer> {
    const file = new AvroContainer(more);
    await file.#extend(avroMagic.length);
    if (!file.#rest.subarray(0, avroMagic.length).equals(avroMagic))
      throw new Error("it is not an Avro file");
    file.#header = await file.#next((await frameTypes()).header);
    return file;
  }

  get schema(): string {
    return this.#note("avro.schema") ?? "";
  }

  get codec(): string {
    return this.#note("avro.codec") ?? "null";
  }

  /** Moves on to the first block that begins in this range, if there is one. `seek` sets where `more` reads. */
  async skipTo(start: number, end: number, seek: (position: number) => void): Promise<void> {
    if (start <= this.#position) return;
    [this.#position, this.#rest] = [start - markerBytes, Buffer.alloc(0)];
    seek(this.#position);
    while (this.#position < end && (await this.#extend(1))) {
      const found = this.#rest.indexOf(this.#header.marker);
      if (found >= 0) return this.#drop(found + markerBytes);
      this.#drop(Math.max(0, this.#rest.length - markerBytes));
    }
    this.#drop(this.#rest.length);
  }

  /** Yields the next blocks that begin before `end`. */
  async *blocks(end: number = Number.POSITIVE_INFINITY): AsyncGenerator<AvroBlock, void, undefined> {
    const { block } = await frameTypes();
    while (this.#position < end && (this.#rest.length > 0 || (await this.#extend(1)))) {
      const start = this.#position;
      const { count, data, marker } = await this.#next<{ count: number; data: Buffer; marker: Buffer }>(
        block,
      );
      if (!marker.equals(this.#header.marker))
        throw new Error(`the block at byte ${start} does not end in the file's marker`);
      const bytes = await decompressed(this.codec, data);
      yield { start, end: this.#position, count, records: (type) => decodedValues(type, bytes, count) };
    }
  }

  #note(name: string): string | undefined {
    return this.#header.meta.find(({ key }) => key === name)?.value.toString();
  }

  async #next<T>(type: AvroType): Promise<T> {
    for (;;) {
      const { value, offset } = type.decode(this.#rest, 0);
      if (offset >= 0) {
        this.#drop(offset);
        return value as T;
      }
      if (this.#rest.length > blockBytesMax)
        throw new Error(`the block at byte ${this.#position} has more than ${blockBytesMax / 2 ** 20} MiB`);
      if (!(await this.#extend(this.#rest.length))) throw new Error("it is truncated");
    }
  }

  /** Reads at least `count` further bytes, or all that are left. Returns false if there are none. */
  async #extend(count: number): Promise<boolean> {
    const chunks: Buffer[] = [];
    for (let lacking = Math.max(1, count); lacking > 0;) {
      const chunk = await this.#more();
      if (chunk === undefined) break;
      chunks.push(chunk);
      lacking -= chunk.length;
    }
    this.#rest = Buffer.concat([this.#rest, ...chunks]);
    return chunks.length > 0;
  }

  #drop(count: number): void {
    this.#rest = this.#rest.subarray(count);
    this.#position += count;
  }
}

/** Returns a file with these records. `type` encodes them as `schema` says. The same records give the same bytes. */
export async function avroContainerOf(
  records: readonly unknown[],
  {
    schema,
    type,
    notes,
  }: { readonly schema: string; readonly type: AvroType; readonly notes: Readonly<Record<string, string>> },
): Promise<Buffer> {
  const { header, block } = await frameTypes();
  const entries = Object.entries({ ...notes, "avro.schema": schema, "avro.codec": "deflate" });
  const meta = entries.map(([key, value]) => ({ key, value: Buffer.from(value) }));
  const marker = createHash("sha256").update(schema).digest().subarray(0, markerBytes);
  const parts = [header.toBuffer({ magic: avroMagic, meta, marker })];
  for (let first = 0; first < records.length; first += recordsPerBlock) {
    const encoded = records.slice(first, first + recordsPerBlock).map((record) => type.toBuffer(record));
    parts.push(
      block.toBuffer({ count: encoded.length, data: deflateRawSync(Buffer.concat(encoded)), marker }),
    );
  }
  return Buffer.concat(parts);
}
