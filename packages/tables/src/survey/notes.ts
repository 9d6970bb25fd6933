/** The parts of notes about a guessed type. A note that starts with CHECK becomes a warning. */
import { guessCall } from "@fanfold/job";

/** Returns the advice that keeps a column as text. A nested value has no name, and cannot be declared alone. */
export function asText(name: string | undefined): string {
  return name === undefined
    ? 'declare it as "string"'
    : `use ${guessCall({ fields: { [name]: "string?" } })}`;
}

/** Joins notes into one, which starts with CHECK if any of them does. */
export function noted(...candidates: readonly (string | false | undefined)[]): { readonly note?: string } {
  const notes = candidates.filter((note) => typeof note === "string");
  if (notes.length === 0) return {};
  const text = notes.map((note) => note.replace(/^CHECK: /, "")).join("; ");
  return { note: notes.some((note) => note.startsWith("CHECK: ")) ? `CHECK: ${text}` : text };
}
