/** `fanfold schema`: the reader of an input, ready to paste. */
import { optionsOf, resolveLocation, surveyInput } from "@fanfold/storage";
import { readerLines, readerNotes } from "../reader-code.js";
import { visibleText } from "../terminal-safe.js";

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
