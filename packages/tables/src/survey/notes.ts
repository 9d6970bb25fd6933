/** The notes of a survey. `fanfold schema` prints all of them, and a run shows those that are warnings. */
import { collectWarnings, fieldCall, type Warning, type WarningCode } from "@fanfold/job";

/** A remark, or a warning. One that `isRepeated` comes from the listing or a reader, so a run gives it anyway. */
export type Note = string | (Warning & { readonly isRepeated?: true });

/** The notes about one field. */
export interface Noted {
  /** Why the field has its type, or which other reading is possible. */
  readonly note?: string;
  /** The parts of the note that a run shows. One without a text only marks the field. */
  readonly warnings?: readonly Warning[];
}

const mark = "CHECK: ";

export function warning(code: WarningCode, text: string): Warning {
  return { code, text };
}

export function repeated(found: Warning): Note {
  return { ...found, isRepeated: true };
}

/** Drops the warnings of readers until it is disposed of. */
export function muteWarnings(): Disposable {
  return { [Symbol.dispose]: collectWarnings() };
}

/** Returns a note as a comment, in which a word marks the guesses that the user should check. */
export function commentOf(note: Note): string {
  return typeof note === "string" ? note : (note.isRepeated ? "" : mark) + note.text;
}

/** Returns the advice that keeps a column as text. A nested value has no name, and cannot be declared alone. */
export function asText(name: string | undefined): string {
  return name === undefined ? 'declare it as "string"' : `use ${fieldCall(name, "string?")}`;
}

/** Returns the note of a field without the mark of a comment. */
export function textOf({ note = "" }: { readonly note?: string | undefined }): string {
  return note.startsWith(mark) ? note.slice(mark.length) : note;
}

/** Joins the notes about a field. */
export function noted(...candidates: readonly (string | Warning | Noted | false | undefined)[]): Noted {
  const parts = candidates.flatMap((each): Noted | [] => {
    if (!each) return [];
    return typeof each === "string"
      ? { note: each }
      : "code" in each
        ? { note: each.text, warnings: [each] }
        : each;
  });
  const text = parts.flatMap(({ note }) => (note ? textOf({ note }) : [])).join("; ");
  const warnings = parts.flatMap((part) => part.warnings ?? []);
  const note = warnings.some((each) => each.text !== "") ? mark + text : text;
  return { ...(note !== "" && { note }), ...(warnings.length > 0 && { warnings }) };
}

/** Returns the notes about a field with changed texts. */
export function reworded({ note, warnings }: Noted, change: (text: string) => string): Noted {
  return {
    ...(note && { note: change(note) }),
    ...(warnings && { warnings: warnings.map(({ code, text }) => warning(code, change(text))) }),
  };
}
