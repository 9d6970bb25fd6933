/**
 * Generates the TypeScript code of the reader for an inspected input. Names and values from the files appear in it
 * only as string literals.
 */
import { expanded, type FieldGuess, optionsOf, type Survey } from "./survey.js";
import { visibleText } from "./visible-text.js";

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

export function readerLines(survey: Survey): readonly string[] {
  const { format, fields, folders } = survey;
  const options = optionsOf(survey);
  if (fields.length === 0) return [`${format}(${Object.keys(options).length === 0 ? "" : literal(options)})`];
  const { fields: _, ...others } = options;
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
    const lines = `${keyOf(field.name)}: ${typeCode(field)},`.split("\n");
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
  const { type, parts, digits } = expanded(field);
  if (parts === undefined) return literal(type);
  const own = digits
    ? `decimal(${digits.join(", ")})`
    : type.startsWith("list")
      ? `list(${typeCode(parts[0]!)})`
      : ["struct({", ...fieldLines(parts), "})"].join("\n");
  return type.endsWith("?") ? `optional(${own})` : own;
}

/** Returns the functions that the declaration of some fields calls. */
export function nestingCalls(fields: readonly FieldGuess[]): readonly string[] {
  return fields
    .map(expanded)
    .flatMap(({ type, parts }) =>
      parts === undefined
        ? []
        : [type.replace("?", ""), ...(type.endsWith("?") ? ["optional"] : []), ...nestingCalls(parts)],
    );
}
