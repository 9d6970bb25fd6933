/** Decodes messages that a schema registry's serializer has framed: a zero, the schema's id in four bytes, and the Avro value. */
import {
  FanfoldError,
  type MessageBatch,
  type MessageFormat,
  type MessageProblem,
  recordPlace,
  type Warn,
} from "@fanfold/job";
import { absentToWarnOf, type SeenColumns } from "../columns/optional-columns.js";
import { TableRows } from "../columns/table-rows.js";
import { jsonTextOf } from "../values/json-text.js";
import { type Conversion, converted } from "../values/stored-values.js";
import { avroLibrary, decodedValues } from "./avro-library.js";
import { WriterSchema } from "./writer-schema.js";

const frameBytes = 5;

interface KnownSchema {
  readonly id: number;
  readonly schema: WriterSchema;
  /** Each is set at its first use. */
  rows?: TableRows;
  whole?: Conversion;
}

export class AvroMessages {
  readonly #format: NonNullable<MessageFormat["avro"]>;
  readonly #warn: Warn;
  /** A string says why the id names no Avro schema. */
  readonly #schemas = new Map<number, KnownSchema | string>();

  constructor(format: NonNullable<MessageFormat["avro"]>, warn: Warn) {
    this.#format = format;
    // As in JSON, no name is misspelt if the job declares every field that a schema has.
    const judge = (seen: SeenColumns): readonly string[] =>
      absentToWarnOf(
        warn,
        seen.names.every((name) => seen.declared.includes(name)) ? { ...seen, absent: [] } : seen,
      );
    this.#warn = Object.assign((...given: Parameters<Warn>) => warn(...given), { judge });
  }

  /** Fetches the schemas of a batch. Its errors are never those of a bad record, so they cannot be skipped. */
  async prepare({ path, offsets, bytes, starts, ends, keys }: MessageBatch): Promise<void> {
    for (const [index, offset] of offsets.entries()) {
      const [start, key] = [starts[index]!, keys?.[index]];
      for (const id of [
        start < 0 ? undefined : idAt(bytes, start, ends[index]!),
        key && idAt(key, 0, key.length),
      ])
        if (id !== undefined && !this.#schemas.has(id))
          this.#schemas.set(id, await this.#fetched(id, `the message at ${recordPlace(path, offset)}`));
    }
  }

  async #fetched(id: number, place: string): Promise<KnownSchema | string> {
    const texts = await this.#format.schemasOf(id, place);
    if (typeof texts === "string") return texts;
    const library = await avroLibrary();
    try {
      return { id, schema: new WriterSchema(texts, library) };
    } catch (cause) {
      const message = `${place}: its schema ${id} cannot be used: ${(cause as Error).message}`;
      throw new FanfoldError("INPUT_UNSUPPORTED", message, { cause, details: { retry: "never" } });
    }
  }

  value(bytes: Buffer, problem: MessageProblem): unknown {
    const [known, raw] = this.#decoded(bytes, problem);
    const { id, schema } = known;
    const { fields } = this.#format;
    try {
      const table = {
        path: `the schema ${id}`,
        columns: known.rows ? [] : schema.columns(fields),
        hasRows: true,
      };
      known.rows ??= new TableRows({ kind: "kafka", ...(fields && { fields }) }, table, this.#warn);
    } catch (error) {
      throw error instanceof FanfoldError ? problem(error.message.replace("if files", "if messages")) : error;
    }
    return known.rows.record(raw, schema.cellOf, problem);
  }

  /** Returns a framed key as text, which is JSON unless the key is a string; undefined for any other key. */
  key(key: Uint8Array | undefined, problem: MessageProblem): string | undefined {
    if (key === undefined || idAt(key, 0, key.length) === undefined) return undefined;
    const ofKey: MessageProblem = (reason) => problem(`its key: ${reason}`);
    const [known, raw] = this.#decoded(Buffer.from(key.buffer, key.byteOffset, key.length), ofKey);
    known.whole ??= known.schema.conversion();
    try {
      const value = converted(known.whole, raw);
      return typeof value === "string" ? value : jsonTextOf(value);
    } catch (error) {
      throw ofKey(`it ${(error as Error).message}`);
    }
  }

  #decoded(bytes: Buffer, problem: MessageProblem): readonly [KnownSchema, unknown] {
    const id = idAt(bytes, 0, bytes.length);
    if (id === undefined) {
      const advice = bytes[0] === 0x7b ? "It may be JSON, which needs no format" : 'Read it with as: "bytes"';
      throw problem(`it does not begin with a zero and the id of its schema. ${advice}`);
    }
    const known = this.#schemas.get(id)!;
    if (typeof known === "string") throw problem(known);
    const [{ type }, body] = [known.schema, bytes.subarray(frameBytes)];
    // Serializers write a value that is only bytes without its length.
    if (type.typeName === "bytes") return [known, body];
    try {
      return [known, [...decodedValues(type, body, 1)][0]];
    } catch (error) {
      throw problem(
        `it is damaged, or was not written with the schema ${id} of this registry: ${(error as Error).message}`,
      );
    }
  }
}

function idAt(bytes: Uint8Array, start: number, end: number): number | undefined {
  if (end - start < frameBytes || bytes[start] !== 0) return undefined;
  return (bytes[start + 1]! << 24) | (bytes[start + 2]! << 16) | (bytes[start + 3]! << 8) | bytes[start + 4]!;
}
