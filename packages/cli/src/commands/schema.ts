/** `fanfold schema`: prints the code of a reader for an input, ready to paste. */

import { type GuessOptions, visibleText } from "@fanfold/job";
import { optionsOf, readerLines } from "@fanfold/tables";
import { readerNotes } from "../scaffold/reader-notes.js";
import { surveyed } from "../scaffold/surveyed.js";

export async function schema(
  paths: readonly string[],
  options: { readonly json: boolean; readonly guess?: GuessOptions },
): Promise<void> {
  const survey = await surveyed(paths, options.guess);
  const [notes, code] = [readerNotes(survey), readerLines(survey).join("\n")];
  const { format, folders = [], fields } = survey;
  const answer = { code, format, options: optionsOf(survey), folders, fields, notes };
  const text = options.json
    ? visibleText(JSON.stringify(answer))
    : [...notes.map((note) => `// ${note}`), code].join("\n");
  process.stdout.write(`${text}\n`);
}
