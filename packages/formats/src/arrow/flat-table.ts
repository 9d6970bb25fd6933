/**
 * A minimal reader of FlatBuffers tables, enough for Arrow's framing. Fields are numbered in the order of
 * their schema.
 */

const noBytes = Buffer.alloc(0);

export class FlatTable {
  readonly position: number;
  readonly #bytes: Buffer;

  private constructor(bytes: Buffer, pointer: number) {
    this.#bytes = bytes;
    this.position = pointer + bytes.readUInt32LE(pointer);
    if (this.position >= bytes.length) throw new RangeError("an offset points beyond the end of its message");
  }

  /**
   * Returns the root table. This and all other methods throw a `RangeError` for an offset outside the bytes.
   */
  static root(bytes: Buffer): FlatTable {
    return new FlatTable(bytes, 0);
  }

  integer(field: number, width: 1 | 2 | 4 | 8, absent = 0): number {
    const at = this.positionOf(field);
    if (at === undefined) return absent;
    return width === 8 ? Number(this.#bytes.readBigInt64LE(at)) : this.#bytes.readIntLE(at, width);
  }

  table(field: number): FlatTable | undefined {
    const at = this.positionOf(field);
    return at === undefined ? undefined : new FlatTable(this.#bytes, at);
  }

  /** Returns the elements of a vector of structs. */
  structs(field: number, width: number): readonly Buffer[] {
    const bytes = this.vector(field, width);
    return Array.from({ length: bytes.length / width }, (_, index) =>
      bytes.subarray(index * width, (index + 1) * width),
    );
  }

  /** Returns the elements of a vector of tables. */
  tables(field: number): readonly FlatTable[] {
    const pointers = this.vector(field, 4);
    const start = pointers.byteOffset - this.#bytes.byteOffset;
    return Array.from(
      { length: pointers.length / 4 },
      (_, index) => new FlatTable(this.#bytes, start + 4 * index),
    );
  }

  /** Returns the bytes of a vector whose elements have this width, or of a string. */
  vector(field: number, width = 1): Buffer {
    const vector = this.table(field)?.position;
    if (vector === undefined) return noBytes;
    const end = vector + 4 + this.#bytes.readUInt32LE(vector) * width;
    if (end > this.#bytes.length) throw new RangeError("a list goes beyond the end of its message");
    return this.#bytes.subarray(vector + 4, end);
  }

  /** Returns the position of a field's value; undefined if the field is absent. */
  positionOf(field: number): number | undefined {
    const vtable = this.position - this.#bytes.readInt32LE(this.position);
    const entry = 4 + 2 * field;
    const offset = entry < this.#bytes.readUInt16LE(vtable) ? this.#bytes.readUInt16LE(vtable + entry) : 0;
    // Flechette reads these 16 bits as signed, and would use a different position.
    if (offset >= 2 ** 15) throw new RangeError("a field lies outside of its table");
    return offset === 0 ? undefined : this.position + offset;
  }
}
