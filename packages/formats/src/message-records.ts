/** Reads a built-in source of messages, such as a Kafka topic. */
import {
  FanfoldError,
  type MessageBatch,
  type MessageProblem,
  recordPlace,
  type SourceSpec,
  type Split,
  type Warn,
  type Warning,
  warnJob,
} from "@fanfold/job";
import { decodeValue, type RecordBatch, type RecordSource } from "@fanfold/records";
import { AvroMessages } from "./avro/avro-messages.js";
import { columnJudge } from "./columns/optional-columns.js";
import { type Parser, parserOf, textOf, warnOfAbsent } from "./json/json-messages.js";
import type { RecordSourceLimits } from "./record-source.js";
import { sourceFailed } from "./source-errors.js";
import { isMalformed } from "./text/malformed.js";
import { hasPlainNumbers } from "./values/json-values.js";

/** Messages of either format are judged like JSON lines: a field is absent only if no task has seen it. */
const warn: Warn = Object.assign((warning: Warning) => warnJob(warning), {
  judge: columnJudge({ kind: "jsonLines" }),
});

export class MessageRecords implements RecordSource {
  readonly #source: SourceSpec;
  readonly #request: Pick<RecordSourceLimits, "params" | "skipsMalformed">;
  readonly #parse: Parser | undefined;
  readonly #avro: AvroMessages | undefined;

  constructor(source: SourceSpec, request: Pick<RecordSourceLimits, "params" | "skipsMalformed">) {
    this.#source = source;
    this.#request = request;
    const { json, avro } = source.messages!;
    this.#parse = json && parserOf(json);
    this.#avro = avro && new AvroMessages(avro, warn);
  }

  async *batches({ data }: Split): AsyncGenerator<RecordBatch, void, undefined> {
    const [source, context] = [this.#source, { params: this.#request.params, warn: warnJob }];
    try {
      let isFirst = true;
      for await (const batch of source.messages!.read(decodeValue(data!), context)) {
        if (isFirst) warnOfAbsent(batch, warn, source.messages!.json?.fields);
        isFirst = false;
        await this.#avro?.prepare(batch);
        yield this.#recordsOf(batch);
      }
    } catch (thrown) {
      throw sourceFailed(`read of the source ${source.name}`, thrown, source);
    }
  }

  #recordsOf({ path, bytes: given, offsets, starts, ends, keys, recordOf }: MessageBatch): RecordBatch {
    const bytes = Buffer.from(given.buffer, given.byteOffset, given.byteLength);
    const [records, kept, malformed]: [unknown[], number[], FanfoldError[]] = [[], [], []];
    const [parse, avro] = [this.#parse, this.#avro];
    // The bytes between the values may look like anything, so this can only prove that all numbers are plain.
    const isPlain = parse !== undefined && hasPlainNumbers(bytes, bytes.length);
    let index = 0;
    const problem: MessageProblem = (reason, code) => {
      const offset = offsets[index]!;
      const message = `the message at ${recordPlace(path, offset)}: ${reason}`;
      return new FanfoldError(code ?? "RECORD_MALFORMED", message, { details: { path, offset } });
    };
    for (; index < offsets.length; index += 1) {
      try {
        const [start, end] = [starts[index]!, ends[index]!];
        const value =
          start < 0
            ? undefined
            : avro
              ? avro.value(bytes.subarray(start, end), problem)
              : parse?.(textOf(bytes, start, end, problem), isPlain, problem);
        records.push(
          recordOf === undefined ? value : recordOf(index, value, problem, avro?.key(keys?.[index], problem)),
        );
        kept.push(offsets[index]!);
      } catch (error) {
        // Unlike a line, a message that is too large does not hide where the next one begins.
        const isBad =
          error instanceof FanfoldError && (error.code === "RECORD_TOO_LARGE" || isMalformed(error));
        if (this.#request.skipsMalformed !== true || !isBad) throw error;
        malformed.push(error);
      }
    }
    const skipped = malformed.length > 0 && { malformed };
    return { path, records, offsetOf: (at) => kept[at]!, inputBytes: bytes.length, ...skipped };
  }
}
