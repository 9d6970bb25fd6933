/**
 * Gives all Parquet or Arrow files of an output the same schema. Without declared columns, a task that never
 * saw a column, or saw only nulls in it, writes a different schema than the other tasks. Other programs use
 * the schema of the first file for all.
 *
 * Such files, and files whose types differ from the table that they update, are rewritten before they are
 * published. `rewritten-uploads.ts` does that in an object store. CSV files with different headers only cause
 * a warning.
 */
import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { dirname, extname, join, relative } from "node:path";
import { isDeepStrictEqual } from "node:util";
import {
  createSinkFactory,
  declaringOption,
  differingHeaders,
  FileList,
  infersHeader,
  isFileList,
  lacksType,
  listedFiles,
  namingFormat,
  type SchemaNote,
  SchemaUnion,
  schemaNoteIn,
  schemaNotePath,
  writtenRows,
} from "@fanfold/formats";
import { FanfoldError, type WriterSpec } from "@fanfold/job";
import { mapInParallel, osCodeOf, paced } from "@fanfold/stores";
import { unlessGone } from "./disk/raced-files.js";
import type { PublishRequest, WinningFile } from "./publish-request.js";
import { schemasToTry } from "./updates/stored-types.js";

type Warn = PublishRequest["warn"];

/** Access to a job's winning files while they are staged. */
export interface StagedTables {
  /** Returns the text of a file's schema note, if it has one. */
  noteOf(file: WinningFile): Promise<string | undefined>;
  /** Returns a new file, or file list, with the same rows. The old one is not changed. */
  rewrite(file: WinningFile, schema: SchemaNote): Promise<WinningFile>;
}

const notesAtATime = 64;

/** Returns the request with new files in place of those that have another schema. */
export async function withSharedSchemas(
  request: PublishRequest,
  staged: StagedTables,
): Promise<PublishRequest> {
  const winners = paced(request.tasks.flatMap((task) => task.outputs));
  const noted = mapInParallel(winners, notesAtATime, async (file) => ({
    file,
    text: await staged.noteOf(file),
  }));
  /** The files of each output, grouped by the text of their schema. */
  const outputs = new Map<string, Map<string, WinningFile[]>>();
  for await (const { file, text } of noted) {
    // Skip an incomplete schema file. It is not synced, so a crash of the machine may have left it empty.
    if (!text?.endsWith("}")) continue;
    outputs.getOrInsert(file.name, new Map()).getOrInsert(text, []).push(file);
  }
  const rewritten = new Map<WinningFile, WinningFile>();
  for (const [output, notes] of outputs) {
    if ([...notes.values()].flat().every(({ records }) => records === 0)) continue;
    const shared = sharedSchema(output, [...notes.keys()], request.warn);
    if (shared === undefined) continue;
    let result: Awaited<ReturnType<typeof rewrittenTo>> | undefined;
    const schemas = await schemasToTry(request, output, shared);
    for (const schema of schemas) {
      // Values may outgrow the types of a stored table. The job's own files then still agree.
      const code = schema === schemas.at(-1) ? "SCHEMAS_DIFFER" : "OUTPUT_FORM";
      const warn = (reason: string): void => request.warn?.({ code, text: differing(output, reason) });
      if (result?.isWhole !== true) result = await rewrittenTo(schema, notes, staged, warn);
    }
    for (const [before, after] of result!.files) rewritten.set(before, after);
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

/** Rewrites the files that have a different schema. Stops at the first file that cannot be converted. */
async function rewrittenTo(
  schema: SchemaNote,
  notes: ReadonlyMap<string, readonly WinningFile[]>,
  staged: StagedTables,
  warn: (reason: string) => void,
): Promise<{ readonly files: ReadonlyMap<WinningFile, WinningFile>; readonly isWhole: boolean }> {
  const files = new Map<WinningFile, WinningFile>();
  const others = [...notes].filter(
    ([text]) => !isDeepStrictEqual(schemaNoteIn(text).columns, schema.columns),
  );
  try {
    for (const file of others.flatMap(([, own]) => own)) files.set(file, await staged.rewrite(file, schema));
  } catch (error) {
    // A missing file means that an earlier try to publish also stopped at this file, and has already moved it
    // unchanged.
    if (osCodeOf(error) === "ENOENT") return { files, isWhole: false };
    // Reading a time in a unit that lacks its digits fails too.
    if (!(error instanceof FanfoldError && ["VALUE_UNSUPPORTED", "RECORD_MALFORMED"].includes(error.code)))
      throw error;
    warn(error.message);
    return { files, isWhole: false };
  }
  return { files, isWhole: true };
}

/**
 * Returns the schema that can hold all files of an output; undefined if their types have no common schema,
 * and for CSV.
 */
function sharedSchema(output: string, texts: readonly string[], warn: Warn): SchemaNote | undefined {
  const notes = texts.map(schemaNoteIn);
  const { writer } = notes[0]!;
  if (infersHeader(writer)) {
    const headers = notes.slice(0, 2).map(({ columns }) => columns.map(({ name }) => name));
    if (headers.length > 1)
      warn?.({ code: "SCHEMAS_DIFFER", text: differing(output, differingHeaders(...headers)) });
    return undefined;
  }
  const union = new SchemaUnion();
  try {
    for (const { name, type } of notes.flatMap(({ columns }) => columns)) union.add(name, type);
  } catch (error) {
    warn?.({
      code: "SCHEMAS_DIFFER",
      text: differing(output, (namingFormat(error, writer.kind, declaringOption(writer)) as Error).message),
    });
    return undefined;
  }
  const { columns } = union;
  for (const { name, type } of columns.filter(({ type }) => lacksType(type)))
    warn?.({
      code: "OUTPUT_FORM",
      text: `${type.kind === "nothing" ? "" : "a part of "}the column "${name}" of the output "${output}" has no value, and so no type; pandas and DuckDB may refuse to read it with other files: declare it with ${writer.kind}({ ${declaringOption(writer)} })`,
    });
  return { writer, columns };
}

function differing(output: string, reason: string): string {
  return `the files of the output "${output}" have different schemas, and other programs may refuse or misread them: ${reason}`;
}

/**
 * Rewritten files go to a new folder in `staging`. `check` throws for a path that does not belong to the job.
 */
export function tablesOnDisk(staging: string, check: Place["check"]): StagedTables {
  return {
    async noteOf(file) {
      if (!existsSync(schemaNotePath(file.path))) return undefined;
      check(file);
      return unlessGone(() => readFileSync(schemaNotePath(file.path), "utf8"));
    },
    rewrite: (file, schema) => rewrite(file, schema, { staging, check }),
  };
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
  // Use a unique folder, because another worker may be rewriting the same file.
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

/** Rewrites a local file with the given schema, to the path `stem` plus the format's extension. */
export async function rewriteFile(
  file: WinningFile,
  { writer, columns }: SchemaNote,
  stem: string,
): Promise<WinningFile> {
  const spec = { ...writer, fields: undefined, columnTypes: columns } as unknown as WriterSpec;
  const sinks = createSinkFactory();
  await sinks.load?.([spec]);
  const sink = sinks.open(spec, stem);
  try {
    for await (const rows of writtenRows(file.path, writer.kind, columns))
      for (const row of rows) sink.writeValue(row);
    await sink.settled?.();
    return { ...file, ...sink.close() };
  } catch (error) {
    sink.abort();
    throw error;
  }
}
