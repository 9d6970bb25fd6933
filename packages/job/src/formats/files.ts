import type { Reader } from "./format.js";

/** The record of `files()`. */
export interface ListedFile {
  /** The absolute path, or a location such as `s3://bucket/key`. */
  readonly path: string;
  /** The last part of the path. */
  readonly name: string;
  /** The size of the file. */
  readonly bytes: number;
  readonly modified: Date;
  /** A text that changes whenever the file does. */
  readonly version: string;
}

/**
 * Gives one record per file, without its content. A later step reads the files that it needs with `readInputFile`,
 * so large files stay out of shuffles.
 *
 * The worker that lists an input needs up to 1 kB of memory for each file. `readInputFile` needs the row's `path` and
 * `version`. It fails with `INPUT_CHANGED` if the file has been replaced since it was listed.
 *
 * @example
 * files()
 */
export function files(): Reader<ListedFile> {
  return { reader: { kind: "files" } };
}
