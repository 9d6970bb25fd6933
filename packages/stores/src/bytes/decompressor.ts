/** An incremental decompressor. It is implemented for zstd and bzip2. */

export interface Decompressor {
  /**
   * Decompresses the next `bytes`, and yields pieces that are valid until the next one is requested. `isLast`
   * marks the end of the data.
   *
   * @throws `CompressedDataError`
   */
  decompress(bytes: Buffer, isLast: boolean): Generator<Buffer, void> | AsyncGenerator<Buffer, void>;
  /** Releases the decompressor's memory. */
  close(): void;
}

/**
 * `cut`: the data is truncated. `garbage`: other bytes follow it. `data`: it is corrupt. `memory`: it needs
 * more memory than the format's own program allows by default.
 */
export type DamageKind = "cut" | "garbage" | "data" | "memory";

export class CompressedDataError extends Error {
  readonly kind: DamageKind;
  /** Position in the compressed data. */
  readonly at: number;

  constructor(kind: DamageKind, at: number) {
    super(`${kind} at byte ${at}`);
    this.name = "CompressedDataError";
    this.kind = kind;
    this.at = at;
  }
}
