/**
 * Generates the TypeScript code of the reader for an inspected input. Names and values from the files appear in it
 * only as string literals.
 */
import { optionsOf, type Survey } from "@fanfold/tables";
import { counted } from "../display/figures.js";
import { visibleText } from "../display/terminal-safe.js";

export function literal(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(literal).join(", ")}]`;
  if (typeof value !== "object" || value === null) return visibleText(JSON.stringify(value));
  const members = Object.entries(value).map(([name, inner]) => `${keyOf(name)}: ${literal(inner)}`);
  return `{ ${members.join(", ")} }`;
}

export function keyOf(name: string): string {
  // Unless it is written as a computed key, this name sets the object's prototype.
  if (name === "__proto__") return `[${literal(name)}]`;
  return /^[A-Za-z_$][\w$]*$/.test(name) ? name : literal(name);
}

/** Returns the comments above a reader, without their slashes. */
export function readerNotes({ files, filesSeen, sample, notes, fields }: Survey): readonly string[] {
  const seen =
    filesSeen < files.length
      ? `${filesSeen} of ${counted(files.length, "file")}`
      : counted(files.length, "file");
  const rows =
    sample &&
    (sample.isWhole
      ? `${filesSeen === 1 ? "its" : "their"} ${counted(sample.count, "row")}`
      : `the first ${counted(sample.count, "row")}`);
  const source =
    rows === undefined ? "the types are stored in the data" : `the types are guessed from ${rows}`;
  return [fields.length === 0 ? `${seen}.` : `${seen}; ${source}.`, ...notes].map(visibleText);
}

export function readerLines(survey: Survey): readonly string[] {
  const { format, fields, folders } = survey;
  const options = optionsOf(survey);
  if (fields.length === 0) return [`${format}(${Object.keys(options).length === 0 ? "" : literal(options)})`];
  const { fields: declared, ...others } = options;
  const fieldLines = fields.map(({ name, note }) => {
    const comment = note === undefined ? "" : ` // ${visibleText(note)}`;
    return `    ${keyOf(name)}: ${literal(Reflect.get(declared as object, name))},${comment}`;
  });
  return [
    `${folders === undefined ? "" : `inFolders(${literal(folders)}, `}${format}({`,
    "  fields: {",
    ...fieldLines,
    "  },",
    ...Object.entries(others).map(([name, value]) => `  ${name}: ${literal(value)},`),
    folders === undefined ? "})" : "}))",
  ];
}
