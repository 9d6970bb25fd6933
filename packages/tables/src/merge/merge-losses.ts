/** Judges what a merge deletes or erases although the job's rows may not mean it. */
import { FanfoldError, skippedSyncWarning, syncMayDelete, type Warning, withCode } from "@fanfold/job";
import type { MergeColumns } from "../kinds/merge-columns.js";
import type { Outcome, Place } from "./merge-task.js";

export interface Losses {
  readonly warnings: readonly Warning[];
  readonly refusal: FanfoldError | undefined;
}

const waysOn =
  "To keep them, use update without that field in fields. To erase them, give null, or set eraseMissing: true.";

/** Adds the absent fields whose values are lost when the job's row replaces a stored one. */
export function noteErased(erased: Set<number>, own: Place, stored: Place): void {
  if (own[5] === undefined) return;
  for (const field of stored[5]!) if (own[5].includes(field)) erased.add(field);
}

export function lossesOf(root: string, columns: MergeColumns, outcomes: readonly Outcome[]): Losses {
  const { mode = "upsert", keepIfSkipped, eraseMissing } = columns.upsert;
  const { absent = [], skipped } = outcomes.find((each) => "summary" in each)?.summary ?? {};
  const erased = new Set(outcomes.flatMap((each) => ("erased" in each ? each.erased : [])));
  const keepsRows = outcomes.some((each) => "lacksRows" in each) && !syncMayDelete(skipped, keepIfSkipped);
  const warnings = withCode("RECORDS_SKIPPED", keepsRows ? [skippedSyncWarning(root, skipped!)] : []);
  let refusal: FanfoldError | undefined;
  for (const absence of absent) {
    const [field, spelling] = [absence[0], absence[1] ?? undefined];
    const name = columns.optional.pathOf(field).join(".");
    const fact = `No row for ${root} has ${absence[1] === null ? "a value in " : ""}the field "${name}"${spelling === undefined ? "" : ` (found "${spelling}")`}`;
    if (columns.keepsAbsent(absence))
      warnings.push({
        code: spelling === undefined ? "FIELD_UNCHECKED" : "FIELD_MISSING",
        text: `${fact}, so update leaves that column unchanged. Check its spelling, or set it to null to erase the values.`,
      });
    else if (!erased.has(field)) {
      if (spelling !== undefined)
        warnings.push({
          code: "FIELD_MISSING",
          text: `${fact}, so it is stored as null. Check its spelling.`,
        });
    } else if (spelling !== undefined || !eraseMissing)
      refusal ??= new FanfoldError(
        "VALUE_UNSUPPORTED",
        `${fact}, so ${mode} would erase its stored values. The table is unchanged. ${spelling === undefined ? waysOn : "Check its spelling, or set it to null to erase the values."}`,
        { details: { path: root, retry: "never" } },
      );
  }
  return { warnings, refusal };
}
