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
import type { ColumnNeeds } from "@fanfold/planner";
import type { Observer } from "./observer.js";
import { placeOf, reportOrigin, searchFor } from "./read-probe.js";

const step = "the input";
/** Leaves room for the other parts of an observation. */
const textCharsMax = 600;
/** The most kinds of files that a task reports. */
const headersMax = 20;

export function columnCheck(observer: Observer, needs: ColumnNeeds | undefined): (file: FileColumns) => void {
  const [present, absent] = [new Set<string>(), new Map<string, Warning>()];
  const headers = new Map<string, Pick<FileColumns, "absent"> & { readonly others: readonly string[] }>();
  const searches = (needs?.reads ?? []).map((read) =>
    searchFor(read, read.origins.find(({ of }) => of === needs!.of)!.field, true),
  );
  observer.atEnd(() => {
    for (const search of searches)
      if (!search.names.has(search.path[0]!)) reportOrigin(observer, placeOf(needs!.of, true), search, false);
      else observer.add({ type: "has", step: placeOf(needs!.of, true), field: search.key });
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
        code: "COLUMN_ADDED",
        text: `${file.kind}: undefined in all rows of all files: ${noSuchField(field, file.names)}`,
      });
    for (const search of searches) {
      search.count += 1;
      for (const name of file.names) search.names.add(name);
    }
  };
}

/** Judges a read that a row of `csv()` has reported, unless the plan knows of it. Code that the analysis cannot see may have a default. */
function codeOfRead(
  field: string,
  names: readonly string[],
  needs: ColumnNeeds | undefined,
): WarningCode | undefined {
  if (needs?.reads.some((read) => read.field === field)) return undefined;
  const need = needs?.needOf(field) ?? "unknown";
  if (need === "needed" || nearestField(field, names) !== undefined) return "FIELD_MISSING";
  return need === "unknown" ? "FIELD_UNCHECKED" : undefined;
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
