/**
 * Gives all Parquet or Arrow files of an output one schema. Without declared columns, a task that never saw a column, or only nulls in it,
 * writes another schema than the rest, and other programs take that of the first file.
 *
 * On a disk, such files are written again. An upload cannot be read before it is published, so in an object store they get a warning.
 */
import { createHash, randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, statSync } from "node:fs";
import { dirname, extname, join, relative } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { FanfoldError, type ReaderSpec, type WriterSpec } from "@fanfold/job";
import { lacksType, namingFormat } from "../formats/columns/column-types.js";
import {
  type SchemaNote,
  SchemaUnion,
  schemaNoteIn,
  schemaNotePath,
} from "../formats/columns/table-schema.js";
import { FileList, isFileList, listedFiles } from "../formats/folders/file-list.js";
import { createRecordSource } from "../formats/record-source.js";
import { createSinkFactory } from "../formats/sink-factory.js";
import { osCodeOf } from "../os-error.js";
import { paced } from "../steps.js";
import { bufferOf, type ObjectStore } from "../stores/object-store.js";
import type { PublishRequest, WinningFile } from "./publish-request.js";
import { unlessGone } from "./raced-files.js";

type Warn = PublishRequest["warn"];

/** Returns the request with new files, in a folder of `staging`, in place of those that have another schema. `check` refuses a foreign path. */
export async function withSharedSchemas(
  request: PublishRequest,
  staging: string,
  check: (file: WinningFile) => void,
): Promise<PublishRequest> {
  /** Output → the text of a note → the files that have it. */
  const outputs = new Map<string, Map<string, WinningFile[]>>();
  for await (const file of paced(request.tasks.flatMap((task) => task.outputs))) {
    if (!existsSync(schemaNotePath(file.path))) continue;
    check(file);
    const text = unlessGone(() => readFileSync(schemaNotePath(file.path), "utf8")) ?? "";
    // A note is not synced, so a crash of the machine may have left it empty.
    if (!text.endsWith("}")) continue;
    const notes = outputs.get(file.name) ?? new Map<string, WinningFile[]>();
    outputs.set(file.name, notes);
    if (notes.get(text)?.push(file) === undefined) notes.set(text, [file]);
  }
  const rewritten = new Map<WinningFile, WinningFile>();
  for (const [output, notes] of outputs) {
    if ([...notes.values()].flat().every(({ records }) => records === 0)) continue;
    const shared = sharedSchema(output, [...notes.keys()], request.warn);
    if (shared === undefined) continue;
    const others = [...notes].filter(
      ([text]) => !isDeepStrictEqual(schemaNoteIn(text).columns, shared.columns),
    );
    try {
      for (const file of others.flatMap(([, files]) => files))
        rewritten.set(file, await rewrite(file, shared, { staging, check }));
    } catch (error) {
      // An earlier try got no further than this file, and has moved it as it is.
      if (osCodeOf(error) === "ENOENT") continue;
      if (!(error instanceof FanfoldError) || error.code !== "VALUE_UNSUPPORTED") throw error;
      request.warn?.(differing(output, error.message));
    }
  }
  if (rewritten.size === 0) return request;
  const grown = [...rewritten].reduce((sum, [before, after]) => sum + after.bytes - before.bytes, 0);
  const { totals, tasks } = request;
  return {
    ...request,
    tasks: tasks.map((task) => ({
      ...task,
      outputs: task.outputs.map((file) => rewritten.get(file) ?? file),
    })),
    totals: { ...totals, bytes: (totals["bytes"] ?? 0) + grown },
  };
}

/** Returns undefined if the types cannot be united. */
function sharedSchema(output: string, texts: readonly string[], warn: Warn): SchemaNote | undefined {
  const notes = texts.map(schemaNoteIn);
  const { writer } = notes[0]!;
  const union = new SchemaUnion();
  try {
    for (const { name, type } of notes.flatMap(({ columns }) => columns)) union.add(name, type);
  } catch (error) {
    warn?.(differing(output, (namingFormat(error, writer.kind) as Error).message));
    return undefined;
  }
  const { columns } = union;
  for (const { name } of columns.filter(({ type }) => lacksType(type)))
    warn?.(
      `the column "${name}" of the output "${output}" has no value, and so no type; pandas and DuckDB may refuse to read it with other files: declare it with ${writer.kind}({ fields })`,
    );
  return { writer, columns };
}

function differing(output: string, reason: string): string {
  return `the files of the output "${output}" have different schemas, and other programs may refuse or misread them: ${reason}`;
}

interface Place {
  readonly staging: string;
  check(file: WinningFile): void;
}

async function rewrite(
  file: WinningFile,
  schema: SchemaNote,
  { staging, check }: Place,
): Promise<WinningFile> {
  // Its own, because another worker may do the same.
  const folder = join(staging, `rewritten-${randomUUID()}`);
  mkdirSync(folder);
  if (!isFileList(file)) return rewriteFile(file, schema, join(folder, "part"));
  const list = new FileList(join(folder, "part"));
  try {
    for await (const files of listedFiles(file)) {
      for (const each of files) {
        check(each);
        const stem = join(
          folder,
          relative(dirname(file.path), each.path.slice(0, -extname(each.path).length)),
        );
        mkdirSync(dirname(stem), { recursive: true });
        const written = await rewriteFile(each, schema, stem);
        list.add({ ...written, path: relative(folder, written.path) });
      }
    }
    return { ...file, ...(await list.close()) };
  } catch (error) {
    list.abort();
    throw error;
  }
}

async function rewriteFile(
  file: WinningFile,
  { writer, columns }: SchemaNote,
  stem: string,
): Promise<WinningFile> {
  const spec = { ...writer, fields: undefined, columnTypes: columns } as unknown as WriterSpec;
  const sinks = createSinkFactory();
  await sinks.load?.([spec]);
  const { size, mtimeMs } = statSync(file.path);
  const ranges = [{ path: file.path, start: 0, end: size, fileBytes: size, modifiedMs: mtimeMs }];
  const sink = sinks.open(spec, stem);
  try {
    for await (const { records } of createRecordSource({ kind: writer.kind } as ReaderSpec).batches({
      ranges,
    }))
      for (const row of records) sink.writeValue(row);
    await sink.settled?.();
    return { ...file, ...sink.close() };
  } catch (error) {
    sink.abort();
    throw error;
  }
}

/** Copies the notes of an attempt's files to keys that begin with `prefix`. Equal notes of an output have the same key. */
export async function uploadSchemaNotes(
  store: ObjectStore,
  prefix: string,
  files: readonly WinningFile[],
): Promise<void> {
  for (const { name, path } of files.filter(({ records }) => records > 0)) {
    const note = unlessGone(() => readFileSync(schemaNotePath(path)));
    if (note !== undefined)
      await store.write(`${prefix}${name}/${createHash("sha256").update(note).digest("hex")}`, note);
  }
}

/** Warns of each output whose uploaded notes differ. */
export async function compareSchemaNotes(store: ObjectStore, prefix: string, warn: Warn): Promise<void> {
  const outputs = new Map<string, string[]>();
  for await (const page of store.list(prefix)) {
    for (const { key, bytes: end, version } of page) {
      const output = key.slice(prefix.length, key.lastIndexOf("/"));
      const texts = outputs.get(output) ?? [];
      if (texts.length < comparedNotesMax)
        texts.push(bufferOf(await store.read(key, { start: 0, end, version })).toString());
      outputs.set(output, texts);
    }
  }
  for (const [output, texts] of outputs) {
    const shared = sharedSchema(output, texts, warn);
    const all = texts.map((text) => schemaNoteIn(text).columns);
    const odd = shared?.columns.find(
      (column) => !all.every((columns) => columns.some((each) => isDeepStrictEqual(each, column))),
    );
    if (odd !== undefined)
      warn?.(
        differing(
          output,
          `some lack the column "${odd.name}" or its type; declare the columns with ${shared!.writer.kind}({ fields })`,
        ),
      );
  }
}

/** A few are enough for a warning. */
const comparedNotesMax = 8;
