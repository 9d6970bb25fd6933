/** `fanfold schema`: prints the code of a reader for an input, ready to paste. */

import { visibleText } from "@fanfold/job";
import { resolveLocation } from "@fanfold/stores";
import { optionsOf, readerLines, surveyInput } from "@fanfold/tables";
import { readerNotes } from "../scaffold/reader-notes.js";

export async function schema(paths: readonly string[], options: { readonly json: boolean }): Promise<void> {
  const survey = await surveyInput(paths.map(resolveLocation));
  const [notes, code] = [readerNotes(survey), readerLines(survey).join("\n")];
  const { format, folders = [], fields } = survey;
  const answer = { code, format, options: optionsOf(survey), folders, fields, notes };
  const text = options.json
    ? visibleText(JSON.stringify(answer))
    : [...notes.map((note) => `// ${note}`), code].join("\n");
  process.stdout.write(`${text}\n`);
}
