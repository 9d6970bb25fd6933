/** `defineFormat`: custom file formats, read and written by the user's functions. */

import type { OptionNames } from "../errors/option-names.js";
import { type CompressionOption, compressionPart } from "./compression.js";
import type { FileBytes, Reader, Writer } from "./format.js";
import { formatInvalid } from "./format-invalid.js";

export interface FormatDefinition<T> extends CompressionOption {
  /** The format's name, which `explain` shows. It may contain letters, digits, `.`, `_` and `-`. */
  readonly name: string;
  /** Returns the records of a file, in order. Each file is read by one task. */
  readonly read?: (file: FileBytes) => Iterable<T> | AsyncIterable<T>;
  /** Returns the text or bytes to write for a pair. For a named output, `key` is `undefined`. */
  readonly write?: (value: unknown, key: unknown) => string | Uint8Array;
  /** Text to write at the start of each output file. `tail` is written at the end. */
  readonly head?: string;
  readonly tail?: string;
  /** The extension of output files, including the dot. Default: `.` and the name. */
  readonly extension?: string;
}

const fields: OptionNames<FormatDefinition<unknown>> = {
  name: [],
  read: ["reader", "parse"],
  write: ["writer", "format"],
  head: ["header"],
  tail: ["footer"],
  extension: ["ext"],
  compression: [],
};

/**
 * Defines a custom file format, for reading, writing or both.
 *
 * @throws `JOB_INVALID` if the definition is invalid.
 * @example
 * export const paragraphs = defineFormat({
 *   name: "paragraphs",
 *   async *read(file) {
 *     yield* (await file.text()).split(/\n{2,}/);
 *   },
 *   write: (value) => `${String(value)}\n\n`,
 * });
 */
export function defineFormat<T>(
  definition: FormatDefinition<T> & Required<Pick<FormatDefinition<T>, "read" | "write">>,
): Reader<T> & Writer;
export function defineFormat<T>(
  definition: FormatDefinition<T> & Required<Pick<FormatDefinition<T>, "read">>,
): Reader<T>;
export function defineFormat<T>(definition: FormatDefinition<T>): Writer;
export function defineFormat<T>(definition: FormatDefinition<T>): Partial<Reader<T> & Writer> {
  const { name, read, write, head = "", tail = "", extension = `.${name}` } = definition;
  const unknown = Object.keys(definition).find((field) => !Object.hasOwn(fields, field));
  if (unknown !== undefined) throw formatInvalid(`defineFormat: "${unknown}" is not a field of a format`);
  if (typeof name !== "string" || !/^[A-Za-z0-9][\w.-]{0,99}$/.test(name))
    throw formatInvalid('defineFormat: name must be letters, digits, ".", "_" or "-"');
  if (!/^\.[A-Za-z0-9][\w.-]{0,99}$/.test(extension))
    throw formatInvalid('defineFormat: extension must begin with a dot, as in ".xml"');
  for (const each of [read, write]) {
    if (each !== undefined && typeof each !== "function")
      throw formatInvalid("defineFormat: read and write must be functions");
  }
  if (read === undefined && write === undefined)
    throw formatInvalid("defineFormat: define read, write, or both");
  return {
    ...(read === undefined ? {} : { reader: { kind: "own", name, read } }),
    ...(write === undefined
      ? {}
      : {
          writer: {
            kind: "own",
            name,
            extension,
            head,
            tail,
            write,
            ...compressionPart("defineFormat", definition),
          },
        }),
  };
}
