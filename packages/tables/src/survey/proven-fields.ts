/** Proves guessed types by reading the sample with them, so that a wrong guess cannot give a reader that fails. */

import { FanfoldError, type InputRange } from "@fanfold/job";
import { fieldOf } from "./cell-types.js";
import { muteWarnings, warning } from "./notes.js";
import { type FieldGuess, type Findings, type ReaderCall, sampleOf } from "./survey.js";

/** Widens the fields that the reader refuses. A field that no type fits is left out, with a note. */
export async function withProvenFields<F extends Findings>(
  found: F,
  files: readonly InputRange[],
): Promise<F> {
  // The types of CSV come from the rules of its reader.
  if (found.format === "csv") return found;
  const skipped = new Set(found.sample?.malformed.map(placeOf));
  if (found.sample === undefined || (await refusalOf(found, files, skipped)) === undefined) return found;
  const fields: FieldGuess[] = [];
  const notes = [...found.notes];
  const refusalWith = (some: readonly FieldGuess[]): Promise<string | undefined> => {
    const folders = found.folders?.filter((name) => some.some((field) => field.name === name)) ?? [];
    const { folders: _, ...call } = found;
    return refusalOf({ ...call, fields: some, ...(folders.length > 0 && { folders }) }, files, skipped);
  };
  // Each trial reads the sample, so the refused fields are found by halving.
  const prove = async (some: readonly FieldGuess[]): Promise<void> => {
    if (some.length > 1) {
      for (const half of [some.slice(0, some.length >> 1), some.slice(some.length >> 1)])
        if ((await refusalWith(half)) === undefined) fields.push(...half);
        else await prove(half);
      return;
    }
    const [guessed] = some as [FieldGuess];
    let refusal: string | undefined;
    for (const field of [guessed, ...nearby(guessed), widened(guessed, found.format)]) {
      refusal = await refusalWith([field]);
      if (refusal !== undefined) continue;
      fields.push(field);
      break;
    }
    if (refusal !== undefined)
      notes.push(
        warning(
          "DATA_LEFT_OUT",
          `no type fits the field ${JSON.stringify(guessed.name)}, so it would be left out: ${refusal}`,
        ),
      );
  };
  if (found.fields.length > 0) await prove(found.fields);
  return { ...found, fields, notes };
}

/** A reader decodes a whole block, so it may meet a missing value in the rows just after the sample. */
function nearby(field: FieldGuess): readonly FieldGuess[] {
  return field.type.endsWith("?") ? [] : [{ ...field, type: `${field.type}?` }];
}

function widened({ name, type, parts }: FieldGuess, format: ReaderCall["format"]): FieldGuess {
  if (parts !== undefined || type.includes("["))
    return fieldOf(name, { type: "json", note: "not all its values have one type" }, type.endsWith("?"));
  const refused = type.replace("?", "");
  const wider = format === "jsonLines" && /^(?:int32|bigint)$/.test(refused) ? "number" : "string";
  const note = `not all its values can be read as "${refused}"`;
  return fieldOf(name, { type: wider, note }, type.endsWith("?"));
}

function placeOf({ details }: FanfoldError): string {
  return `${details["path"]}:${details["offset"]}`;
}

/** @param skipped the places of the records that are malformed whatever their types */
async function refusalOf(
  call: ReaderCall,
  files: readonly InputRange[],
  skipped: ReadonlySet<string>,
): Promise<string | undefined> {
  // The survey has already reported the warnings about these files.
  using _ = muteWarnings();
  try {
    return (await sampleOf(call, files)).malformed.find((error) => !skipped.has(placeOf(error)))?.message;
  } catch (error) {
    if (error instanceof FanfoldError && error.code === "RECORD_MALFORMED") return error.message;
    throw error;
  }
}
