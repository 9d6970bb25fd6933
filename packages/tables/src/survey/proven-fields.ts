/** Proves guessed types by reading the sample with them, so that a wrong guess cannot give a reader that fails. */
import { collectWarnings, FanfoldError, type InputRange } from "@fanfold/job";
import { fieldOf } from "./cell-types.js";
import { type FieldGuess, type Findings, type ReaderCall, sampleOf } from "./survey.js";

/** Widens the fields that the reader refuses. A JSON field that no type fits is left out, with a note. */
export async function withProvenFields<F extends Findings>(
  found: F,
  files: readonly InputRange[],
): Promise<F> {
  if (found.sample === undefined || (await refusalOf(found, files)) === undefined) return found;
  const fields: FieldGuess[] = [];
  const notes = [...found.notes];
  for (const guessed of found.fields) {
    const folders = found.folders?.filter((name) => name === guessed.name) ?? [];
    const alone = { format: found.format, options: found.options, ...(folders.length > 0 && { folders }) };
    let refusal: string | undefined;
    for (const field of [guessed, widened(guessed, found.format)]) {
      refusal = await refusalOf({ ...alone, fields: [field] }, files);
      if (refusal !== undefined) continue;
      fields.push(field);
      break;
    }
    if (refusal !== undefined) notes.push(`CHECK: ${JSON.stringify(guessed.name)} is left out: ${refusal}`);
  }
  return { ...found, fields, notes };
}

function widened({ name, type, parts }: FieldGuess, format: ReaderCall["format"]): FieldGuess {
  if (parts !== undefined || type.includes("["))
    return fieldOf(name, { type: "json", note: "not all its values have one type" }, type.endsWith("?"));
  const refused = type.replace("?", "");
  const wider = format === "jsonLines" && /^(?:int32|bigint)$/.test(refused) ? "number" : "string";
  const note = `not all its values can be read as "${refused}"`;
  return fieldOf(name, { type: wider, note }, type.endsWith("?"));
}

async function refusalOf(call: ReaderCall, files: readonly InputRange[]): Promise<string | undefined> {
  // The survey has already reported the warnings about these files.
  const dropWarnings = collectWarnings();
  try {
    await sampleOf(call, files);
    return undefined;
  } catch (error) {
    if (error instanceof FanfoldError && error.code === "RECORD_MALFORMED") return error.message;
    throw error;
  } finally {
    dropWarnings();
  }
}
