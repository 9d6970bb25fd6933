/**
 * Writes an output as several files, whose numbers the task gives. It reports the list of its files. If their
 * columns are inferred and differ, the files are rewritten, because publication expects one schema per list.
 */
import { existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { FanfoldError, type WriterSpec, warnJob } from "@fanfold/job";
import type { RecordSink, SinkSummary } from "@fanfold/records";
import { outputError } from "@fanfold/stores";
import {
  differingHeaders,
  infersHeader,
  noteSchema,
  type SchemaNote,
  SchemaUnion,
  schemaNoteIn,
  schemaNotePath,
  type TableSpec,
} from "./columns/table-schema.js";
import { FileList } from "./folders/file-list.js";
import { WideningSink } from "./widening-sink.js";
import { writtenRows } from "./written-rows.js";

type OpenSink = (writer: WriterSpec, fileStem: string) => RecordSink;
type Rest = (() => Promise<void> | undefined) | undefined;

interface Written {
  readonly file: SinkSummary;
  /** The text of the file's schema note, if its columns are inferred. */
  readonly note: string | undefined;
}

export class NumberedSink implements RecordSink {
  readonly #stem: string;
  readonly #writer: WriterSpec;
  readonly #open: OpenSink;
  /** Its name contains "=", so that it is removed incrementally like a partition folder. */
  readonly #folder: string;
  readonly #written: Written[] = [];
  readonly #notes = new Map<string, string>();
  /** The sinks that are not closed. The last one takes the rows, and the others must first join their parts. */
  readonly #unclosed: RecordSink[] = [];
  #syncs: Promise<unknown> = Promise.resolve();
  #list: FileList | undefined;
  #summary: SinkSummary | undefined;

  constructor(fileStem: string, { isNumbered: _, ...writer }: WriterSpec, open: OpenSink) {
    this.#stem = fileStem;
    this.#writer = writer as WriterSpec;
    this.#open = open;
    this.#folder = join(dirname(fileStem), `files=${basename(fileStem)}`);
  }

  beginFile(number: string): void {
    const last = this.#unclosed.at(-1);
    const mustSettle = this.#writer.kind === "xlsx" || (last instanceof WideningSink && last.hasParts);
    if (last !== undefined && !mustSettle) {
      this.#close(last);
      this.#unclosed.pop();
      // The error of a sync in the background is reported at the end.
      this.#syncs = Promise.all([this.#syncs, last.settled?.()]).then(() => undefined);
      this.#syncs.catch(() => undefined);
    }
    this.#list ??= this.#begin();
    this.#unclosed.push(this.#open(this.#writer, join(this.#folder, `part-${number}`)));
  }

  writePair(key: unknown, value: unknown): void {
    this.#unclosed.at(-1)!.writePair(key, value);
  }

  writeValue(value: unknown): void {
    this.#unclosed.at(-1)!.writeValue(value);
  }

  async settled(rest?: Rest): Promise<void> {
    if (this.#list === undefined) return;
    await this.#syncs;
    for (const sink of this.#unclosed) {
      await sink.settled?.(rest);
      this.#close(sink);
    }
    this.#unclosed.length = 0;
    const schema = this.#sharedSchema();
    const others = new Set(
      [...this.#notes.keys()].filter(
        (note) => schema && !isDeepStrictEqual(schemaNoteIn(note).columns, schema.columns),
      ),
    );
    for (const { file, note } of this.#written) {
      const isOther = others.has(note!) && !infersHeader(this.#writer);
      const own = isOther ? await this.#rewritten(file, schema!, rest) : file;
      this.#list.add({ ...own, path: relative(dirname(this.#stem), own.path), ownName: basename(own.path) });
    }
    this.#summary = await this.#list.close();
    if (schema !== undefined) noteSchema(this.#summary.path, schema.writer as TableSpec, schema.columns);
  }

  get hasNothing(): boolean {
    return this.#list === undefined;
  }

  close(): SinkSummary {
    return this.#summary!;
  }

  /** The closed files are removed with the attempt's folder. */
  abort(): void {
    for (const sink of this.#unclosed) sink.abort();
    this.#list?.abort();
  }

  #begin(): FileList {
    const list = new FileList(this.#stem);
    try {
      mkdirSync(this.#folder);
      return list;
    } catch (error) {
      list.abort();
      throw outputError(this.#folder, error);
    }
  }

  #close(sink: RecordSink): void {
    const file = sink.close();
    const notePath = schemaNotePath(file.path);
    const text = existsSync(notePath) ? readFileSync(notePath, "utf8") : undefined;

    if (text !== undefined) rmSync(notePath);
    this.#written.push({ file, note: text && this.#notes.getOrInsert(text, text) });
  }

  /** Returns the schema that can hold all files; for CSV, that of the first. */
  #sharedSchema(): SchemaNote | undefined {
    const notes = [...this.#notes.keys()].map(schemaNoteIn);
    if (notes.length < 2) return notes[0];
    const warn = (reason: string): void =>
      warnJob({
        code: "SCHEMAS_DIFFER",
        text: `the files of the output "${basename(this.#stem)}" have different schemas, and other programs may refuse or misread them: ${reason}`,
      });
    if (infersHeader(this.#writer)) {
      warn(differingHeaders(...notes.map(({ columns }) => columns.map(({ name }) => name))));
      return notes[0];
    }
    const union = new SchemaUnion();
    try {
      for (const { name, type } of notes.flatMap(({ columns }) => columns)) union.add(name, type);
    } catch (error) {
      warn(FanfoldError.from(error).message);
      return undefined;
    }
    return { writer: notes[0]!.writer, columns: union.columns };
  }

  async #rewritten(file: SinkSummary, { writer, columns }: SchemaNote, rest: Rest): Promise<SinkSummary> {
    const spec = { ...writer, fields: undefined, columnTypes: columns } as unknown as WriterSpec;
    const sink = this.#open(spec, join(`${this.#folder}=again`, basename(file.path).split(".")[0]!));
    this.#unclosed.push(sink);
    for await (const rows of writtenRows(file.path, writer.kind, columns)) {
      for (const row of rows) sink.writeValue(row);
      await rest?.();
    }
    await sink.settled?.();
    rmSync(file.path);
    return this.#unclosed.pop()!.close();
  }
}
