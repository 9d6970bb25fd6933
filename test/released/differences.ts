/** Decides whether a program that was written for one answer can use another. */

/**
 * - `rows`: the same text.
 * - `answer`: JSON with the same values, which may have more fields.
 * - `report`: JSON about a run. Its times, sizes and plan may change, so most of its values only keep their type.
 */
export type Likeness = "rows" | "answer" | "report";

/** The values of a report on which programs branch. */
const results =
  /^(\[\d+\])*\.(name|state|out|recordsIn|recordsOut|skippedRecords|counters\..*|error\.code|totals\.records|metaData\.schemaString|protocol\..*)$/;
/** Lists of remarks for people. */
const remarks = /\.(warnings|hints|notes|slowWorkers)$/;

export function differences(before: string, after: string, likeness: Likeness): string[] {
  if (before === after) return [];
  const [old, now] = likeness === "rows" ? [] : [parsed(before), parsed(after)];
  if (old !== undefined && now !== undefined) return ofValues(old, now, "", likeness);
  const [oldLines, lines] = [before.split("\n"), after.split("\n")];
  const at = [...oldLines, undefined].findIndex((line, index) => line !== lines[index]);
  return [changed(`line ${at + 1}`, oldLines[at], lines[at])];
}

/** Parses JSON, or JSON lines. */
function parsed(text: string): unknown {
  for (const json of [text, `[${text.trim().split("\n").join()}]`]) {
    try {
      return JSON.parse(json);
    } catch {}
  }
  return undefined;
}

const typeOf = (value: unknown): string =>
  value === null ? "null" : Array.isArray(value) ? "array" : typeof value;

const withoutComments = (code: unknown): string => String(code).replaceAll(/, \/\/ .*/g, ",");

function changed(where: string, before: unknown, after: unknown): string {
  const [old, now] = [before, after].map((value) => JSON.stringify(value)?.slice(0, 200) ?? "missing");
  return `${where} was ${old}, and is ${now}`;
}

function ofValues(before: unknown, after: unknown, path: string, likeness: Likeness): string[] {
  const different = [changed(path || "the answer", before, after)];
  // The note on a field is a remark for people, also as a comment in the code of a reader.
  if (/^\.fields\[\d+\]\.note$/.test(path)) return [];
  if (typeOf(before) !== typeOf(after)) return different;
  if (path === ".code" && withoutComments(before) === withoutComments(after)) return [];
  if (remarks.test(path)) return [];
  if (Array.isArray(before) && Array.isArray(after)) {
    if (likeness === "answer" ? before.length !== after.length : before.length > 0 && after.length === 0)
      return different;
    return before
      .slice(0, after.length)
      .flatMap((item, n) => ofValues(item, after[n], `${path}[${n}]`, likeness));
  }
  if (typeOf(before) === "object")
    return Object.entries(before as object).flatMap(([name, value]) =>
      ofValues(value, (after as Record<string, unknown>)[name], `${path}.${name}`, likeness),
    );
  return before === after || (likeness === "report" && !results.test(path)) ? [] : different;
}
