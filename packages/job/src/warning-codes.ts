/**
 * The codes of warnings; `docs/warnings.md` has their causes. A released code keeps its name, because users list it in
 * `ignoreWarnings`. It also stays in its list, because a replayed log must reach the same decisions.
 */
import type { retiredAdvice, retiredDoubts } from "./upgrade-codes.js";

/** The result may be wrong, so the run stops. */
export const doubtCodes = [
  "HEADER_AMBIGUOUS",
  "FORMAT_AMBIGUOUS",
  "ROW_NOT_DATA",
  "ROW_INCOMPLETE",
  "COLUMN_MISSING",
  "DATA_LEFT_OUT",
  "INPUT_REPEATED",
  "NUMBER_AMBIGUOUS",
  "DATE_AMBIGUOUS",
  "NULL_AMBIGUOUS",
  "TYPES_MIXED",
  "TEXT_AS_NUMBER",
  "PRECISION_LOST",
  "VALUE_CHANGED",
  "FIELD_MISSING",
  "BIGINT_AS_NUMBER",
  "DATE_AS_TEXT",
  "OBJECTS_COMPARED",
  "ORDER_LOST",
  "LOCAL_TIME",
  "ARGUMENT_MISREAD",
  "OUTER_STATE",
  "VARIABLE_UNSET",
  "NOT_DETERMINISTIC",
  "OBJECT_SHARED",
  "INSTANCE_AMBIGUOUS",
  "JOIN_AMBIGUOUS",
  "LOOP_UNFINISHED",
  "STEP_UNUSED",
  "RESULT_STALE",
  "TYPE_LOST",
  "SCHEMAS_DIFFER",
] as const;

/** The rows are right. */
export const adviceCodes = [
  "INPUT_EMPTY",
  "COLUMN_ADDED",
  "DATA_UNUSUAL",
  "HEADER_ABSENT",
  "DOCUMENT_NOT_ROWS",
  "EXTRAS_LEFT_OUT",
  "READ_AS_TEXT",
  "RECORDS_SKIPPED",
  "CHECK_WARNED",
  "VARIABLE_NOT_SENT",
  "FIELD_UNCHECKED",
  "ESTIMATE_COARSE",
  "OPTION_IGNORED",
  "WORK_WASTED",
  "WAITING",
  "OUTPUT_FORM",
  "COMMIT_REPORT",
  "UPKEEP_INCOMPLETE",
  "SETUP_PROBLEM",
  "UNCLASSIFIED",
] as const;

/** The code of a warning. A later release may add codes. */
export type WarningCode = (
  | typeof doubtCodes
  | typeof adviceCodes
  | typeof retiredDoubts
  | typeof retiredAdvice
)[number];
