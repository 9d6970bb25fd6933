/** The reader of `avro()`. A block belongs to the range that contains its first byte, and follows a marker, so files can be split anywhere. */
import { type AvroSpec, FanfoldError, recordPlace, type Warn, withPrefix } from "@fanfold/job";
import type { RecordBatch } from "@fanfold/records";
import { inputName, PeekedBytes, signatureOf } from "@fanfold/stores";
import { batchRows, TableRows, tableBigintAdvice } from "../columns/table-rows.js";
import { corrupt, unsupported } from "../file-errors.js";
import type { FormatReader, ReadContext } from "../format.js";
import type { OpenInput } from "../open-input.js";
import { isMalformed } from "../text/malformed.js";
import { type AvroBlock, AvroContainer, avroMagic } from "./avro-container.js";
import { avroLibrary } from "./avro-library.js";
import { WriterSchema } from "./writer-schema.js";

const chunkBytes = 128 * 1024;
/** This covers every known signature. */
const startBytes = 512;

export const avroReader: FormatReader<AvroSpec> = {
  read: avroBatches,
  async look(spec, input) {
    try {
      const { container, rows } = await openAvro(spec, input, () => undefined);
      const codec = container.codec === "null" ? "" : `, compressed with ${container.codec}`;
      return { written: rows.description + codec, columns: rows.names, types: rows.types };
    } catch (error) {
      throw corrupt(input.file.range, error);
    }
  },
  bigintAdvice: tableBigintAdvice,
};

interface OpenAvro {
  readonly container: AvroContainer;
  readonly schema: WriterSchema;
  readonly rows: TableRows;
}

async function openAvro(
  spec: AvroSpec,
  { file, bytes, isCompressed }: OpenInput,
  warn: Warn,
  reads?: readonly string[],
): Promise<OpenAvro> {
  const { path, start, end } = file.range;
  if (!isCompressed) file.seek(0);
  const peeked = new PeekedBytes(bytes);
  const head = await peeked.peek(startBytes);
  if (!head.subarray(0, avroMagic.length).equals(avroMagic)) {
    const other = signatureOf(head);
    const advice =
      other?.reader === undefined ? "choose the reader of its format" : `read it with ${other.reader}`;
    throw unsupported(path, `is ${other === undefined ? "" : `${other.is}, `}not an Avro file; ${advice}`);
  }
  const container = await AvroContainer.open(async () => {
    const chunk = Buffer.allocUnsafe(chunkBytes);
    const count = await peeked.read(chunk, 0, chunkBytes);
    return count === 0 ? undefined : chunk.subarray(0, count);
  });
  const schema = new WriterSchema([container.schema], await avroLibrary());
  const rows = new TableRows(
    spec,
    { path, columns: schema.columns(spec.fields), hasRows: true, reads },
    warn,
  );
  await container.skipTo(start, end, (position) => file.seek(position));
  return { container, schema, rows };
}

/** @throws `INPUT_UNSUPPORTED`, `INPUT_CORRUPT`, `RECORD_MALFORMED` */
async function* avroBatches(
  spec: AvroSpec,
  input: OpenInput,
  { warn, session }: ReadContext,
): AsyncGenerator<RecordBatch, void, undefined> {
  const { file } = input;
  const { path, end } = file.range;
  try {
    const opened = await openAvro(spec, input, withPrefix(`${inputName(path)}: `, warn), session.reads);
    for await (const block of opened.container.blocks(input.isCompressed ? undefined : end))
      for (const batch of batchesOf(block, opened, { path, skipsMalformed: session.skipsMalformed }))
        yield { ...batch, path, inputBytes: file.takeBytesRead() };
  } catch (error) {
    throw corrupt(file.range, error);
  }
  // Yield even if no block begins in this range, so that the bytes of all ranges add up to the file's size.
  yield { path, records: [], offsetOf: () => 0, inputBytes: file.takeBytesRead() };
}

/** A task does not know how many rows precede its range, so the offsets of a block's records are spread evenly over its bytes. */
function* batchesOf(
  { start, end, count, records: decoded }: AvroBlock,
  { schema, rows }: OpenAvro,
  { path, skipsMalformed }: { readonly path: string; readonly skipsMalformed: boolean },
): Generator<Omit<RecordBatch, "path" | "inputBytes">, void, undefined> {
  let [index, records, offsets, malformed]: [number, unknown[], number[], FanfoldError[]] = [0, [], [], []];
  const offsetNow = (): number => start + Math.floor((index * (end - start)) / count);
  const problem = (reason: string): FanfoldError => {
    const offset = offsetNow();
    const message = `the row near ${recordPlace(inputName(path), offset)}: ${reason}`;
    return new FanfoldError("RECORD_MALFORMED", message, { details: { path, offset } });
  };
  for (const raw of decoded(schema.type)) {
    try {
      records.push(rows.record(raw, schema.cellOf, problem));
      offsets.push(offsetNow());
    } catch (error) {
      if (!skipsMalformed || !isMalformed(error)) throw error;
      malformed.push(error as FanfoldError);
    }
    index += 1;
    if (index % batchRows !== 0 && index < count) continue;
    const own = offsets;
    yield { records, offsetOf: (at) => own[at]!, ...(malformed.length > 0 && { malformed }) };
    [records, offsets, malformed] = [[], [], []];
  }
}
