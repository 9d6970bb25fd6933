/**
 * The codes of warnings, each with its cause. `docs/warnings.md` is generated from these tables. A released code keeps its name,
 * because users list it in `ignoreWarnings`. It also keeps its table, because a replayed log must reach the same decisions.
 */

/** The result may be wrong, so the run stops. */
export const doubtCodes: Readonly<Record<DoubtCode, string>> = {
  HEADER_AMBIGUOUS: "It is unclear which row of a table is its header.",
  FORMAT_AMBIGUOUS: "A file seems to have another format, delimiter or use of quotes than it is read with.",
  ROW_NOT_DATA: "A row may hold totals or units.",
  ROW_INCOMPLETE: "A row has fewer or more cells than the header has names.",
  COLUMN_MISSING: "A column seems to be renamed in some files.",
  DATA_LEFT_OUT: "A file, member, sheet, column or run of rows that seems to hold data would not be read.",
  INPUT_REPEATED:
    "The input may have rows twice, as with an earlier output or the replaced files of a table.",
  NUMBER_AMBIGUOUS: "Nothing decides whether a cell such as `1.500` has a decimal point.",
  DATE_AMBIGUOUS: "Nothing decides the order of day and month, the century, the calendar or the time zone.",
  NULL_AMBIGUOUS: "A formula has no saved result, or a missing value would make a sum `NaN`.",
  TYPES_MIXED:
    'Values of different types are compared, joined, grouped or sorted, such as `10115` and `"10115"`.',
  TEXT_AS_NUMBER: 'Numbers, times or dates are ordered or added as texts, so that `"980"` is above `"5440"`.',
  PRECISION_LOST: "A whole number is too long for its type.",
  VALUE_CHANGED: "A PostgreSQL column would store a value in another form.",
  FIELD_MISSING: "A function or a step uses a field that no row has.",
  BIGINT_AS_NUMBER: "A function compares a bigint and a number with `===`.",
  DATE_AS_TEXT: "A function compares a `Date` with a text.",
  OBJECTS_COMPARED: "A function compares dates, decimals or lists with `===`.",
  ORDER_LOST:
    "`first`, `last`, `collect`, `limit` or `distinctOn` depends on an order that an earlier step has lost.",
  LOCAL_TIME: "The result would depend on the time zone of a machine.",
  ARGUMENT_MISREAD: "An argument is not what the code takes it for, or a function lacks its `return`.",
  OUTER_STATE: "A job depends on a variable that each of its processes changes, or on its command line.",
  VARIABLE_UNSET: "A task lacks an environment variable that the job reads, and that its client had.",
  NOT_DETERMINISTIC: "Random numbers or the time give tasks different values for the same thing.",
  OBJECT_SHARED: "A function modifies an object that other rows, branches or calls have too.",
  INSTANCE_AMBIGUOUS: "A class instance would lose a part of its state, or a mask of its `toJSON()`.",
  JOIN_AMBIGUOUS: "A join of pairs would match `null` keys.",
  LOOP_UNFINISHED: "`repeat()` has used all its rounds, and none has returned `done`.",
  STEP_UNUSED: "A check or a `write()` would never run.",
  RESULT_STALE: "A resumed job would keep the results of other code.",
  TYPE_LOST: "A time that is a bigint, or a decimal that is a text, would be written as another type.",
  SCHEMAS_DIFFER: "The files of one output would have different columns or types.",
};

/** The rows are right. */
export const adviceCodes: Readonly<Record<AdviceCode, string>> = {
  INPUT_EMPTY: "An input gives no rows.",
  COLUMN_ADDED: "An optional column is absent from some files or from all, and no other has a similar name.",
  DATA_UNUSUAL:
    "Something unusual is read as it is, such as a stray quote, or ids that a spreadsheet has cut.",
  HEADER_ABSENT: "The first row is data, so the columns are named `column1` and so on.",
  DOCUMENT_NOT_ROWS: "A JSON document is read as one row, or another text as lines.",
  EXTRAS_LEFT_OUT:
    "Documentation, a proven row of totals, or something that an option lets the run skip, is not read.",
  READ_AS_TEXT: "A column of numbers or dates is read as text, because of a few other cells.",
  RECORDS_SKIPPED: "The run has skipped bad records or files, as you have allowed.",
  CHECK_WARNED: 'A check with `onFailure: "warn"` has found a broken rule.',
  VARIABLE_NOT_SENT: "The job reads an environment variable that is set here, and is not sent with it.",
  FIELD_UNCHECKED: "A field that no row has goes to code that may have a default for it.",
  ESTIMATE_COARSE: "The error of `quantiles()` is large against the spread of the values.",
  OPTION_IGNORED: "An option has no effect here.",
  WORK_WASTED: "A step is unused, or the run needs more calls, memory or time than it has to.",
  WAITING: "The run waits for a lock, a transaction or a service.",
  OUTPUT_FORM: "The output has another name, layout or column type than other programs may expect.",
  COMMIT_REPORT: "A commit has found something worth knowing, such as rows that a merge has kept.",
  UPKEEP_INCOMPLETE: "A clean-up, a compaction or a write to the cache has failed. A later run tries again.",
  SETUP_PROBLEM: "A path, a worker, a package, a schedule or a certificate is not as the job may need it.",
  UNCLASSIFIED: "The warning comes from a stored job that is older than these codes.",
};

type DoubtCode =
  | "HEADER_AMBIGUOUS"
  | "FORMAT_AMBIGUOUS"
  | "ROW_NOT_DATA"
  | "ROW_INCOMPLETE"
  | "COLUMN_MISSING"
  | "DATA_LEFT_OUT"
  | "INPUT_REPEATED"
  | "NUMBER_AMBIGUOUS"
  | "DATE_AMBIGUOUS"
  | "NULL_AMBIGUOUS"
  | "TYPES_MIXED"
  | "TEXT_AS_NUMBER"
  | "PRECISION_LOST"
  | "VALUE_CHANGED"
  | "FIELD_MISSING"
  | "BIGINT_AS_NUMBER"
  | "DATE_AS_TEXT"
  | "OBJECTS_COMPARED"
  | "ORDER_LOST"
  | "LOCAL_TIME"
  | "ARGUMENT_MISREAD"
  | "OUTER_STATE"
  | "VARIABLE_UNSET"
  | "NOT_DETERMINISTIC"
  | "OBJECT_SHARED"
  | "INSTANCE_AMBIGUOUS"
  | "JOIN_AMBIGUOUS"
  | "LOOP_UNFINISHED"
  | "STEP_UNUSED"
  | "RESULT_STALE"
  | "TYPE_LOST"
  | "SCHEMAS_DIFFER";

type AdviceCode =
  | "INPUT_EMPTY"
  | "COLUMN_ADDED"
  | "DATA_UNUSUAL"
  | "HEADER_ABSENT"
  | "DOCUMENT_NOT_ROWS"
  | "EXTRAS_LEFT_OUT"
  | "READ_AS_TEXT"
  | "RECORDS_SKIPPED"
  | "CHECK_WARNED"
  | "VARIABLE_NOT_SENT"
  | "FIELD_UNCHECKED"
  | "ESTIMATE_COARSE"
  | "OPTION_IGNORED"
  | "WORK_WASTED"
  | "WAITING"
  | "OUTPUT_FORM"
  | "COMMIT_REPORT"
  | "UPKEEP_INCOMPLETE"
  | "SETUP_PROBLEM"
  | "UNCLASSIFIED";

/** These are no longer given, but programs may still name them. */
type RetiredCode =
  | "ENCODING_AMBIGUOUS"
  | "FILE_CHANGED"
  | "STORED_ROWS_LOST"
  | "OUTPUT_INCOMPLETE"
  | "ENCODING_GUESSED"
  | "ORDER_UNDEFINED"
  | "ESTIMATES_EQUAL"
  | "INSTANCE_EDITED";

/** The code of a warning. A later release may add codes. */
export type WarningCode = DoubtCode | AdviceCode | RetiredCode;
