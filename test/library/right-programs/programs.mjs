/**
 * Programs that each have one well-defined answer, and give it. They were written from the manual, without regard to how
 * warnings are found. If Fanfold warns about one, repair Fanfold and leave the program as it is.
 */
import { dates } from "./dates.mjs";
import { grouping } from "./grouping.mjs";
import { joins } from "./joins.mjs";
import { moneyAndWrites } from "./money-and-writes.mjs";
import { nestedJson } from "./nested-json.mjs";
import { optionalColumns } from "./optional-columns.mjs";
import { reshaping } from "./reshaping.mjs";
import { windowsAndDuplicates } from "./windows-and-duplicates.mjs";

export const programs = {
  ...reshaping,
  ...optionalColumns,
  ...joins,
  ...dates,
  ...nestedJson,
  ...grouping,
  ...windowsAndDuplicates,
  ...moneyAndWrites,
};
