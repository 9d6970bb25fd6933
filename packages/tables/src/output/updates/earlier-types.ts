/**
 * Finds the column types of a table that a job updates. New files keep these types, because other programs
 * use the schema of one file for all. They differ from the job's own types if the table was written by a
 * release that stored all numbers as doubles and all dates as timestamps.
 */
import { extname } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { ColumnType, SchemaNote } from "@fanfold/formats";
import { lookIntoFile } from "@fanfold/formats";
import { FanfoldError, isInferred, type ReaderSpec, type Split } from "@fanfold/job";
import { filesAt, manifestName } from "@fanfold/stores";
import { planSplits } from "../../input/plan-splits.js";
import type { PublishRequest } from "../publish-request.js";
import { filesOf } from "../short-manifest.js";
import { tableOf } from "./table-change.js";

/** The types within each list can hold the same values. */
const families: readonly (readonly ColumnType["kind"][])[] = [
  ["int32", "bigint", "float32", "number"],
  ["date", "timestamp"],
];

/** Returns the schemas to try, from the one that is most like the table's to the job's own. Declared columns stay as they are. */
export async function schemasToTry(
  request: PublishRequest,
  output: string,
  own: SchemaNote,
): Promise<readonly SchemaNote[]> {
  const { writer } = own;
  const stored = request.mode === undefined ? undefined : await storedTypes(request, output, writer.kind);
  if (stored === undefined) return [own];
  const schemaBy = (choose: typeof likeStored): SchemaNote => ({
    writer,
    columns: own.columns.map(({ name, type }) => {
      const isDeclared = writer.fields?.some((field) => field.name === name && !isInferred(field));
      return { name, type: isDeclared ? type : choose(type, stored.get(name)) };
    }),
  });
  // Try first to keep the null type of a column that had no values in the table, because pyarrow cannot
  // convert any other type to it.
  const untyped = schemaBy((type, earlier) =>
    earlier?.kind === "nothing" && !("item" in type || "fields" in type)
      ? earlier
      : likeStored(type, earlier),
  );
  return [untyped, schemaBy(likeStored), own].filter(
    (schema, n, all) => !isDeepStrictEqual(schema, all[n + 1]),
  );
}

function likeStored(type: ColumnType, stored: ColumnType | undefined): ColumnType {
  if (type.kind === "list" && stored?.kind === "list")
    return { kind: "list", item: likeStored(type.item, stored.item) };
  // Do not adopt a stored type of `float32`, because writing a double as that type would round it.
  if (stored === undefined || stored.kind === "float32") return type;
  return families.some((kinds) => kinds.includes(type.kind) && kinds.includes(stored.kind)) ? stored : type;
}

function storedTypes(
  request: PublishRequest,
  output: string,
  kind: string,
): Promise<ReadonlyMap<string, ColumnType> | undefined> {
  return fromEarlierFiles(request, output, async (paths) => {
    for await (const path of paths)
      return extname(path).startsWith(`.${kind}`) ? typesIn(path, kind) : undefined;
    return undefined;
  });
}

/** Calls `read` with the files of an output that have rows, except the job's own. Returns `undefined` if there is no such table. */
export async function fromEarlierFiles<T>(
  { out, jobId }: Pick<PublishRequest, "out" | "jobId">,
  output: string,
  read: (paths: AsyncIterable<string>) => Promise<T>,
): Promise<T | undefined> {
  const files = await filesAt(out);
  async function* paths(): AsyncGenerator<string> {
    for await (const file of filesOf(files.parts(manifestName)))
      if (tableOf(file.name) === output && file.records > 0 && file.jobId !== jobId)
        yield `${out}/${file.name}`;
  }
  for (let head = await files.head(manifestName); head !== undefined; ) {
    try {
      return await read(paths());
    } catch (error) {
      // Retry if another job has replaced the manifest or the file meanwhile.
      const before = head.jobId;
      head = await files.head(manifestName);
      if (head?.jobId !== before) continue;
      // A damaged old file is no reason to refuse new ones.
      const damage = /^(INPUT_(NOT_FOUND|CORRUPT|UNSUPPORTED|ENCODING)|RECORD_\w+)$/;
      if (error instanceof FanfoldError && damage.test(error.code)) break;
      throw error;
    }
  }
  return undefined;
}

export async function splitOfFile(path: string, reader: ReaderSpec): Promise<Split | undefined> {
  return (await planSplits({ inputs: [path], reader, splitBytes: undefined, warn: () => undefined }))[0];
}

async function typesIn(path: string, kind: string): Promise<ReadonlyMap<string, ColumnType> | undefined> {
  const reader = { kind } as ReaderSpec;
  const range = (await splitOfFile(path, reader))?.ranges[0];
  const { columns, types } = range === undefined ? {} : await lookIntoFile(reader, range);
  return types && new Map(types.map(({ declared }, index) => [columns!.names[index]!, typeOf(declared)]));
}

/**
 * Converts a declared type to a column type. `any` becomes the null type, because that is how a column
 * without a type is reported. A column of objects is reported as `any` too, but keeps the job's type in any
 * case.
 */
function typeOf(declared: string): ColumnType {
  const item = /^(.*?)\??\[\]$/.exec(declared)?.[1];
  if (item !== undefined) return { kind: "list", item: typeOf(item) };
  return { kind: declared === "any" ? "nothing" : declared } as ColumnType;
}
