/** A table of FlatBuffers, as far as the framing of Arrow needs it. Fields are numbered in the order of their schema. */

export class FlatTable {
  readonly position: number;
  readonly #bytes: Buffer;

  private constructor(bytes: Buffer, pointer: number) {
    this.#bytes = bytes;
    this.position = pointer + bytes.readUInt32LE(pointer);
  }

  /** All methods throw a `RangeError` for an offset outside of the bytes. */
  static root(bytes: Buffer): FlatTable {
    return new FlatTable(bytes, 0);
  }

  /** Returns 0 for a field that is absent. */
  integer(field: number, width: 1 | 2 | 8): number {
    const at = this.#positionOf(field);
    if (at === undefined) return 0;
    return width === 8 ? Number(this.#bytes.readBigInt64LE(at)) : this.#bytes.readIntLE(at, width);
  }

  table(field: number): FlatTable | undefined {
    const at = this.#positionOf(field);
    return at === undefined ? undefined : new FlatTable(this.#bytes, at);
  }

  /** Returns the elements of a vector of structs. */
  structs(field: number, width: number): readonly Buffer[] {
    const vector = this.table(field)?.position;
    if (vector === undefined) return [];
    const [start, count] = [vector + 4, this.#bytes.readUInt32LE(vector)];
    if (start + count * width > this.#bytes.length)
      throw new RangeError("a list goes beyond the end of its message");
    return Array.from({ length: count }, (_, index) =>
      this.#bytes.subarray(start + index * width, start + (index + 1) * width),
    );
  }

  #positionOf(field: number): number | undefined {
    const vtable = this.position - this.#bytes.readInt32LE(this.position);
    const entry = 4 + 2 * field;
    const offset = entry < this.#bytes.readUInt16LE(vtable) ? this.#bytes.readUInt16LE(vtable + entry) : 0;
    return offset === 0 ? undefined : this.position + offset;
  }
}
