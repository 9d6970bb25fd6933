/** The option of writers that compresses their files. */
import { formatInvalid } from "./format-invalid.js";

export interface CompressionOption {
  /** Writing: compresses each file, and adds `.gz` or `.zst` to its name. Readers detect compression by themselves. */
  readonly compression?: "gzip" | "zstd";
}

/** Returns the option for a writer's spec. @throws `JOB_INVALID` */
export function compressionPart(
  format: string,
  { compression }: { readonly compression?: unknown },
): CompressionOption {
  if (compression === undefined) return {};
  if (compression === "gzip" || compression === "zstd") return { compression };
  throw formatInvalid(`${format}: compression must be "gzip" or "zstd", or be left out`);
}
