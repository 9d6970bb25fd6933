/** Adds what the headers of the files outside the sample show: further columns, absent ones, and stored types. */
import { beginningOf, ColumnNames, type FileLook, lookIntoFile, readsAhead } from "@fanfold/formats";
import type { InputRange } from "@fanfold/job";
import { mapInParallel, paced } from "@fanfold/stores";
import { muteWarnings } from "./notes.js";
import { type FieldGuess, type Findings, fieldNamesOf, readerOf } from "./survey.js";

type Survey = (files: readonly InputRange[]) => Promise<Findings>;

/** The number of files that are open at once. Objects mostly wait, but large ones may have long footers. */
const opensAtATime = { usual: 16, smallObjects: 64 } as const;
const smallBytesMax = 64 * 1024 * 1024;
const firstLineBytes = 4096;
/** The most files that are sampled for further columns. The reader refuses the columns of others. */
const furtherMax = 256;

/** @param survey inspects some files with the options that were found */
export async function withOtherFiles(
  found: Findings,
  { seen, others }: Readonly<Record<"seen" | "others", readonly InputRange[]>>,
  survey: Survey,
): Promise<Findings> {
  if (others.length === 0 || found.fields.length === 0 || found.format === "jsonLines") return found;
  // The readers of these files will warn themselves.
  using _ = muteWarnings();
  const layouts = await layoutsOf(found, others);
  const headers = [...(found.headers ?? []), ...layouts.values()];
  if (found.sample !== undefined) return await withColumnsOf(layouts, { ...found, headers }, survey);
  const all = await survey([...seen, ...layouts.keys()]);
  return {
    ...found,
    headers,
    fields: all.fields.map((field, index) => keepingValues(found.fields[index], field)),
  };
}

/** Returns the columns of one file for each header. A file that cannot be opened is left to its reader. */
async function layoutsOf(
  found: Findings,
  files: readonly InputRange[],
): Promise<ReadonlyMap<InputRange, ColumnNames>> {
  const { folders: _, ...call } = found;
  const reader = readerOf({ ...call, fields: [] });
  const headerLines = new Set<string>();
  const lookInto = async (file: InputRange): Promise<FileLook> => {
    // Finding a file's dialect takes much longer than comparing its first line with a known header.
    const start = found.format === "csv" ? (await beginningOf(file, firstLineBytes)).toString() : "";
    const line = start.slice(0, start.indexOf("\n") + 1);
    if (headerLines.has(line)) return {};
    const look = await lookIntoFile(reader, file);
    if (line !== "" && look.columns?.names.every((name) => line.includes(name))) headerLines.add(line);
    return look;
  };
  const areSmallObjects =
    readsAhead(files) &&
    files.every(({ path, fileBytes }) => !/^https?:/.test(path) && fileBytes <= smallBytesMax);
  const atATime = areSmallObjects && found.format !== "xlsx" ? opensAtATime.smallObjects : opensAtATime.usual;
  const looks = mapInParallel(paced(files), atATime, async (file) => ({
    file,
    ...(await lookInto(file).catch((): FileLook => ({}))),
  }));
  const layouts = new Map<string, readonly [InputRange, ColumnNames]>();
  for await (const { file, columns, types } of looks) {
    const key = JSON.stringify([columns?.names, types]);
    if (columns?.names.length && !layouts.has(key)) layouts.set(key, [file, columns]);
  }
  return new Map(layouts.values());
}

/** The further columns get a sample of their own, so that they cannot change the types of the others. */
async function withColumnsOf(
  layouts: ReadonlyMap<InputRange, ColumnNames>,
  found: Findings,
  survey: Survey,
): Promise<Findings> {
  const headers = [...layouts.values()];
  const fields = found.fields.map((field) =>
    headers.every((each) => each.indexOf(field.name) >= 0) ? field : optional(field),
  );
  let sampled = 0;
  for (const [file, columns] of layouts) {
    const known = new ColumnNames(fields.map(({ name }) => name));
    const further = new Set(fieldNamesOf([known, columns]).slice(fields.length));
    if (further.size === 0 || ++sampled > furtherMax) continue;
    const own = await survey([file]).catch(() => undefined);
    fields.push(...(own?.fields ?? []).filter(({ name }) => further.has(name)).map(optional));
  }
  return { ...found, fields };
}

function optional(field: FieldGuess): FieldGuess {
  return { ...field, type: field.type.replace(/\??$/, "?") };
}

/** A field keeps the JavaScript type of its sample, since the reader converts the values that fit. As `float32`, it would round them. */
function keepingValues(sampled: FieldGuess | undefined, wide: FieldGuess): FieldGuess {
  if (sampled === undefined || sampled.type.startsWith("float32") || !/^(?:bigint|any)/.test(wide.type))
    return wide;
  return wide.type.endsWith("?") ? optional(sampled) : sampled;
}
