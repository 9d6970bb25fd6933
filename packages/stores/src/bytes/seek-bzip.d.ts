/**
 * Types for the parts of this untyped package that are used: the decoder's methods for decoding one block at
 * a time.
 */
declare module "seek-bzip" {
  interface Source {
    /** The next byte. */
    readByte(): number;
    /** Copies up to `length` bytes, and returns how many were copied. */
    read(target: Uint8Array, at: number, length: number): number;
  }

  interface Target {
    writeByte(byte: number): void;
  }

  class Bunzip {
    /** Reads the header of a stream. */
    constructor(source: Source, target: Target);
    /** Checksum of the stream so far. */
    readonly streamCRC: number;
    readonly reader: { read(bits: number): number };
    /**
     * Reads the next block. Returns false after the stream's last block, just before the stream's checksum.
     */
    _init_block(): boolean;
    /** Writes the block to the target, and compares its checksum. */
    _read_bunzip(): void;
  }

  export = Bunzip;
}
