/** Observes which of the columns that a job may need are in the files of a task. Only the whole stage can tell that no file has one. */
import {
  type FileColumns,
  hashOf,
  nearestField,
  noSuchField,
  type Warning,
  type WarningCode,
  warnJob,
} from "@fanfold/job";
import { type ColumnNeeds, fieldAdvice } from "@fanfold/planner";
import type { Observer } from "./observer.js";

const step = "the input";
/** Leaves room for the other parts of an observation. */
const textCharsMax = 600;
/** The most kinds of files that a task reports. */
const headersMax = 20;

/** @param needs is undefined for a job that is no pipeline */
export function columnCheck(observer: Observer, needs: ColumnNeeds | undefined): (file: FileColumns) => void {
  const [present, absent] = [new Set<string>(), new Map<string, Warning>()];
  const headers = new Map<string, Pick<FileColumns, "absent"> & { readonly others: readonly string[] }>();
  observer.atEnd(() => {
    for (const header of headers.values()) observer.add({ type: "header", step, ...header });
    for (const field of present) observer.add({ type: "has", step, field });
    for (const [field, { code, text }] of absent)
      if (!present.has(field))
        observer.add({ type: "absent", step, field, code, text: text.slice(0, textCharsMax) });
  });
  return (file) => {
    const { others, read, unusedText } = file;
    if (read !== undefined) {
      const code = codeOfRead(read.field, file.names, needs);
      if (code !== undefined) warnJob({ ...read.warning, code });
      return;
    }
    if (unusedText !== undefined) return observeWritten(observer, file, unusedText);
    if (others && file.present.length + file.absent.length > 0 && headers.size < headersMax)
      headers.set(JSON.stringify([file.absent, others]), { absent: file.absent, others });
    for (const field of file.present) present.add(field);
    for (const field of file.absent.filter((name) => !absent.has(name)))
      absent.set(field, {
        code: needs?.allowsAbsence(field) ? "FIELD_UNCHECKED" : "COLUMN_MISSING",
        text: `${file.kind}: undefined in all rows of all files: ${noSuchField(field, file.names)}`,
      });
    // Rows of CSV report their reads themselves.
    for (const { field = "", warning, codeAmong } of file.kind === "csv" ? [] : (needs?.reads() ?? [])) {
      if (file.names.includes(field)) present.add(field);
      if (present.has(field) || absent.get(field)?.code === "FIELD_MISSING") continue;
      const code = codeAmong!(file.names);
      if (code !== undefined)
        absent.set(field, { code, text: `${warning.text} ${fieldAdvice(field, file.names)}` });
    }
  };
}

/** Judges a read that has happened. Code that the analysis cannot see may have a default. */
function codeOfRead(
  field: string,
  names: readonly string[],
  needs: ColumnNeeds | undefined,
): WarningCode | undefined {
  const codes = needs?.reads().flatMap((trap) => (trap.field === field ? [trap.codeAmong!(names)] : []));
  if (codes === undefined || codes.includes("FIELD_MISSING")) return "FIELD_MISSING";
  if (codes.length > 0) return codes.find((code) => code !== undefined);
  return nearestField(field, names) === undefined ? "FIELD_UNCHECKED" : "FIELD_MISSING";
}

/** A file does not know its output, so files count together if they have the same format and columns. */
function observeWritten(observer: Observer, file: FileColumns, textOf: (column: string) => string): void {
  const step = `the output ${hashOf(JSON.stringify([file.kind, file.names]), 0)}`;
  // Observations go to the log, so the usual file makes only one.
  if (file.absent.length === 0) observer.add({ type: "has", step, field: "", isAll: true });
  else for (const field of file.present) observer.add({ type: "has", step, field });
  for (const field of file.absent)
    observer.add({
      type: "absent",
      step,
      field,
      code: "FIELD_MISSING",
      text: textOf(field).slice(0, textCharsMax),
    });
}
