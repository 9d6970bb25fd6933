/**
 * Generates the TypeScript code of the reader for an inspected input. Names and values from the files appear in it
 * only as string literals.
 */

import { literal, literalKey, visibleText } from "@fanfold/job";
import { expanded, type FieldGuess, optionsOf, type Survey } from "./survey.js";

export function readerLines(survey: Survey): readonly string[] {
  const { archives } = survey;
  if (archives === undefined) return formatLines(survey);
  const options = Object.keys(archives).length === 0 ? "" : `, ${literal(archives)}`;
  return `inArchives(${formatLines(survey).join("\n")}${options})`.split("\n");
}

function formatLines(survey: Survey): readonly string[] {
  const { format, fields, folders, partitionBy } = survey;
  const options = optionsOf(survey);
  if (fields.length === 0) return [`${format}(${Object.keys(options).length === 0 ? "" : literal(options)})`];
  const { fields: _, ...others }: typeof options = { ...options, ...(partitionBy && { partitionBy }) };
  return [
    `${folders === undefined ? "" : `inFolders(${literal(folders)}, `}${format}({`,
    "  fields: {",
    ...fieldLines(fields).map((line) => `  ${line}`),
    "  },",
    ...Object.entries(others).map(([name, value]) => `  ${name}: ${literal(value)},`),
    folders === undefined ? "})" : "}))",
  ];
}

function fieldLines(fields: readonly FieldGuess[]): readonly string[] {
  return fields.flatMap((field) => {
    const lines = `${literalKey(field.name)}: ${typeCode(field)},`.split("\n");
    const note = noteOf(field);
    if (note !== undefined) lines[0] += ` // ${visibleText(note)}`;
    return lines.map((line) => `  ${line}`);
  });
}

/** The element of a list has no line of its own for a note. */
function noteOf({ type, parts, note }: FieldGuess): string | undefined {
  return note ?? (type.startsWith("list") ? noteOf(parts![0]!) : undefined);
}

function typeCode(field: FieldGuess): string {
  if (field.declared !== undefined) return literal(field.declared);
  const { type, parts, digits } = expanded(field.withMaps ?? field);
  if (parts === undefined) return literal(type);
  const own = digits
    ? `decimal(${digits.join(", ")})`
    : /^(?:list|mapOf)/.test(type)
      ? `${type.replace("?", "")}(${typeCode(parts[0]!)})`
      : ["struct({", ...fieldLines(parts), "})"].join("\n");
  return type.endsWith("?") ? `optional(${own})` : own;
}

/** Returns the functions that the declaration of some fields calls. */
export function nestingCalls(fields: readonly FieldGuess[]): readonly string[] {
  return fields
    .map((field) => expanded(field.declared === undefined ? (field.withMaps ?? field) : field))
    .flatMap(({ type, parts }) =>
      parts === undefined
        ? []
        : [type.replace("?", ""), ...(type.endsWith("?") ? ["optional"] : []), ...nestingCalls(parts)],
    );
}
