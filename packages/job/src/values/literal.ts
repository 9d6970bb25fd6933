/** Writes plain data as JavaScript source, and reads such source back without running it. */
import { visibleText } from "./visible-text.js";

export function literal(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(literal).join(", ")}]`;
  if (typeof value !== "object" || value === null) return visibleText(JSON.stringify(value));
  const members = Object.entries(value).map(([name, inner]) => `${literalKey(name)}: ${literal(inner)}`);
  return `{ ${members.join(", ")} }`;
}

export function literalKey(name: string): string {
  // Unless it is written as a computed key, this name sets the object's prototype.
  if (name === "__proto__") return `[${literal(name)}]`;
  return /^[A-Za-z_$][\w$]*$/.test(name) ? name : literal(name);
}

/** Matches the parts in which a literal differs from JSON, and the strings that must not be searched for them. */
const tokens = /\[("__proto__")\](?=:)|("(?:[^"\\]|\\.)*")|'([^'\\]*)'|([\p{L}_$][\p{L}\d_$]*)(?=\s*:)/gu;

/** Returns undefined unless the text is JSON, with or without quotes around its keys. */
export function valueOfLiteral(text: string): unknown {
  const json = text.replace(
    tokens,
    (_, key, string, single, name) => key ?? string ?? JSON.stringify(single ?? name),
  );
  try {
    return JSON.parse(json);
  } catch {
    return undefined;
  }
}
