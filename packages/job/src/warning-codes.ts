/**
 * The codes of warnings, one for each thing that a user would decide about. `docs/warnings.md` is generated from this table.
 * A released code keeps its name, because users list it in `ignoreWarnings`.
 */

type Explanation = readonly [cause: string, remedy: string];

/** Warnings that the result may be wrong. They stop a run. */
export const doubtCodes: Readonly<Record<DoubtCode, Explanation>> = {
  HEADER_AMBIGUOUS: [
    "It is unclear which row of a table is its header. If the choice is wrong, rows are lost or a title becomes the names.",
    "Give the option `skip` or `header` that the message shows, or declare the fields.",
  ],
  FORMAT_AMBIGUOUS: [
    "A file may have another format, delimiter or use of quotes than it is read with.",
    "Name the format or the option that the message shows.",
  ],
  ENCODING_AMBIGUOUS: [
    "A text may have another encoding than it is read with, which would garble its letters.",
    "Give the option `encoding`. The message shows what the likely encodings give.",
  ],
  ROW_NOT_DATA: [
    "A row of totals, a row of units or a repeated header is read like the other rows.",
    "Drop it with `filter()`, `skip` or `comment`, and then ignore this code.",
  ],
  ROW_INCOMPLETE: [
    "A row has fewer or more cells than the header has names.",
    "Use `fill: true` if the last cells are left out on purpose. Otherwise repair the file, or name all columns with `header`.",
  ],
  COLUMN_MISSING: [
    "A column seems to be renamed in a file, no file has an optional one, or the columns of guessed files differ.",
    "Repair the header, or read that file as an input of its own. If the column is new, ignore this code.",
  ],
  DATA_LEFT_OUT: [
    "A file, member, sheet, column or run of rows that may hold data is not read.",
    "Read it with the option that the message shows, or choose explicitly what is read.",
  ],
  INPUT_REPEATED: [
    "The input may contain rows twice: an earlier output, an old version of a member, or the replaced files of a table.",
    "Narrow the input with a glob, or use the reader of that kind of table.",
  ],
  FILE_CHANGED: [
    "A file has changed after `newFiles()` loaded it, and is not read again because of the option `ifChanged`.",
    "Load it again with `--reload`, into an output with a key.",
  ],
  NUMBER_AMBIGUOUS: [
    "A cell such as `1.500`, `1.10` or `007` may be another number, or no number.",
    'Give the option `decimal`, or declare the field as `"string"`.',
  ],
  DATE_AMBIGUOUS: [
    "The order of day and month, the century, the calendar or the time zone of a date is unclear.",
    "Give the option `dateFormat` or `timeZone` that the message shows.",
  ],
  NULL_AMBIGUOUS: [
    "A cell such as `NA`, `NaN` or `#DIV/0!` may be a value or a missing one, or a formula has no saved result.",
    "List the marks of missing values in the option `nulls`.",
  ],
  TYPES_MIXED: [
    "A field or a key has values of several types, which do not add up, match or sort together.",
    "Declare the type of the field, or convert its values.",
  ],
  TEXT_AS_NUMBER: [
    'A step computes with numbers or dates that are read as text, so `"980"` is above `"5440"`.',
    "Declare the field, or list its odd cells in the option `nulls`.",
  ],
  PRECISION_LOST: [
    "Digits of a number or a time are rounded or cut.",
    'Declare the field as `"bigint"`, `decimal()`, `"timestamp_us"` or `"string"`, or round it yourself.',
  ],
  VALUE_CHANGED: [
    "A value is read, split or stored in another form than it had.",
    "Convert it yourself, or declare the type that the message names.",
  ],
  FIELD_MISSING: [
    "A step names a field that its rows lack. Or a function reads one, and computes with it, returns it or seems to misspell another, as `age` for `Age`.",
    "Correct the name. If the field may be absent, give it a default, as in `row.discount ?? 0`.",
  ],
  BIGINT_AS_NUMBER: [
    "A function uses a bigint like a number: `row.year === 2024` is never true, and `row.a / row.b` drops the fraction.",
    "Read Parquet with `from(path, parquet())`, which gives numbers, or write `Number(row.year)` or `2024n`.",
  ],
  DATE_AS_TEXT: [
    "A function compares a `Date` with a text, which it is never equal to, before or after.",
    'Compare it with `new Date("2024-02-01")`, or declare the field as `"string"`.',
  ],
  OBJECTS_COMPARED: [
    "A function compares a `Date`, a Temporal value, a `Decimal` or a list with `===`, which is false even if the values are equal.",
    "Compare `a.getTime()` with `b.getTime()`, or use `a.equals(b)` for Temporal values and decimals.",
  ],
  ORDER_LOST: [
    "`first`, `last`, `limit` or `distinctOn` chooses among rows whose order an earlier step has lost, and which differ in a field that is used.",
    "Put `orderBy` just before it, or choose by a field with `maxBy` or the option `order`.",
  ],
  LOCAL_TIME: [
    "A result may depend on the time zone of a machine: a step has stored a subclass of `Date` as a plain one, or tasks run in another zone than the job was submitted in.",
    "Use `getUTCDay()` and the like, or set `TZ` on all machines.",
  ],
  ARGUMENT_MISREAD: [
    "An argument is not what the code takes it for. For example, the second argument of a `filter` function holds the side values, and not an index.",
    "Follow the message. For the position of a row, use `rowNumber()` in a window.",
  ],
  OUTER_STATE: [
    "A job depends on a variable that its own process has changed, or on its command line. Each task's process has its own copy.",
    "Pass values as parameters, and count with `total()`, `window()` or counters.",
  ],
  VARIABLE_UNSET: [
    "The job reads an environment variable that was set where it was submitted, and that a task lacks.",
    "Send it with `--secret NAME`, pass it as a parameter, or set it on the workers.",
  ],
  NOT_DETERMINISTIC: [
    "Random numbers, the time or an unstable query give tasks different values for the same thing.",
    "Add `persist()` after the step, or pass the value as a parameter.",
  ],
  OBJECT_SHARED: [
    "A function modifies an object that other rows, branches or calls have too.",
    "Return a new object instead.",
  ],
  INSTANCE_AMBIGUOUS: [
    "A class instance is compared, copied or written without a part of its state, or with fields that its `toJSON()` hides.",
    "Convert it to a plain object with `map()`, or name the fields with `select()`.",
  ],
  JOIN_AMBIGUOUS: [
    "A join pairs rows by `null` keys, or both sides have a field of the same name.",
    "Drop such keys with `filter()`, or `rename()` the field on one side.",
  ],
  LOOP_UNFINISHED: [
    "`repeat()` has used all its rounds, and none has returned `done`.",
    "Allow more rounds, or ignore this code if their number is fixed.",
  ],
  STEP_UNUSED: [
    "No output depends on a step or a check, so it never runs.",
    "Return its result, or delete it.",
  ],
  RESULT_STALE: [
    "A resumed job keeps the results of earlier code, although the code has changed.",
    "Resume with `--from`.",
  ],
  TYPE_LOST: [
    "A time that is a bigint, or a decimal that is a text, is written as another type, because the plan cannot follow it through a function.",
    "Declare it in the writer's option `types`, or in `fields` for CSV and JSON.",
  ],
  SCHEMAS_DIFFER: [
    "The files of one output have different columns or types, so other programs may refuse or misread them.",
    "Declare the columns in the writer's option `fields`, or write the whole table again.",
  ],
  STORED_ROWS_LOST: [
    "`--force` replaces a partitioned output on a disk, and the new one lacks some of its partitions.",
    "To keep those, use `--mode replace-partitions`. If they should go, ignore this code.",
  ],
  OUTPUT_INCOMPLETE: [
    "An output keeps outdated rows, or cannot be written atomically.",
    "Follow the message, or write the whole output again.",
  ],
};

/** Warnings that never fail a run. */
export const adviceCodes: Readonly<Record<AdviceCode, Explanation>> = {
  INPUT_EMPTY: [
    "An input gives no rows, or a load that demands rows has no new files.",
    "Check the path, the filter and the program that delivers the files.",
  ],
  ESTIMATE_COARSE: [
    "The error of `quantiles()` is large against the spread of the values, as for years.",
    "Use the exact `percentile()` or `median()`.",
  ],
  OPTION_IGNORED: [
    'An option or a setting is unknown or has no effect here, or an aggregator gets a surplus argument, as in `sum("amount", condition)`.',
    "Correct it, or leave it out.",
  ],
  UNCLASSIFIED: [
    "The warning comes from a stored job or schedule that was submitted before warnings had codes.",
    "Submit it again.",
  ],
  COLUMN_ADDED: [
    "Some files lack a column that others have, and no other column seems to be its former name.",
    "Nothing is lost. The field is missing in the rows of those files.",
  ],
  DATA_UNUSUAL: [
    "The data has something unusual that is read as it is, such as a stray quote, or ids that a spreadsheet has cut.",
    "Check the values that the message shows.",
  ],
  HEADER_ABSENT: [
    "The first row is data, so the columns are named `column1` and so on. No row is left out.",
    "Name the columns with the option `header`.",
  ],
  DOCUMENT_NOT_ROWS: [
    "A JSON document is read as one row, or XML as lines. Nothing is left out.",
    "For the records inside a JSON document, give the option `at`.",
  ],
  ENCODING_GUESSED: [
    "A text is not UTF-8, and is read as Windows-1252. No other likely encoding fits it.",
    "Confirm that with the option `encoding`.",
  ],
  EXTRAS_LEFT_OUT: [
    "Documentation, a sheet with other columns, a second name of a file, an uncommitted file, or a deleted partition is not read.",
    "Choose explicitly what is read, with a glob or the option `sheet` or `only`.",
  ],
  READ_AS_TEXT: [
    "A column of numbers or dates is read as text, because of a few other cells, or possible escapes are not decoded. The values are unchanged. A step that computes with such a column gets `TEXT_AS_NUMBER`.",
    "Declare the field, list those cells in the option `nulls`, or use the reader that the message names.",
  ],
  RECORDS_SKIPPED: [
    "The run has skipped bad records or files, as `skipBadRecords` or `skipBadFiles` allows.",
    "To fail instead, lower that limit.",
  ],
  CHECK_WARNED: [
    'A check with `onFailure: "warn"` has found a broken rule.',
    "To fail instead, leave that option out.",
  ],
  VARIABLE_NOT_SENT: [
    "The job reads an environment variable that is set here, and that is not sent with it. A task that lacks it gets `VARIABLE_UNSET`.",
    "Send it with `--secret NAME`. If the workers have their own value, ignore this code.",
  ],
  FIELD_UNCHECKED: [
    "A function reads a field that its rows lack, but may allow for that, as in a helper or a lookup. Or no file has an optional column to which a function gives a default.",
    "Check the name. If it is right, write the default beside it, or ignore this code.",
  ],
  ORDER_UNDEFINED: [
    "Like `ORDER_LOST`, but the order may have survived in this run, as after a join with a small table.",
    "Sort again, or the result may change with larger data.",
  ],
  ESTIMATES_EQUAL: [
    "`quantiles()` gives one estimate for several ranks, although the values differ.",
    "Use the exact `percentile()`.",
  ],
  INSTANCE_EDITED: [
    "A saved value of a class instance may differ from what its `toJSON()` would give, as when a function has filled an empty field.",
    "Call `toJSON()` in a `map` before the edit.",
  ],
  WORK_WASTED: [
    "The run makes needless calls, repeats work, or needs more memory or time than it has to.",
    "Follow the message. The rows are right.",
  ],
  WAITING: [
    "The run waits for a lock, for another transaction, or because a service has asked it to.",
    "Wait, or end what it waits for.",
  ],
  OUTPUT_FORM: [
    "The rows are right, but the output has another name, layout or column type than other programs may expect.",
    "Follow the message.",
  ],
  COMMIT_REPORT: [
    "A commit has found something worth knowing, such as rows that a merge has kept or overwritten, or the leftovers of a job that died. It is too late to stop the run.",
    "Read the message, and check the rows that it names.",
  ],
  UPKEEP_INCOMPLETE: [
    "A clean-up, a compaction, a vacuum or a write to the cache has failed or left something out. The rows are not affected.",
    "Repair the cause. A later run tries again.",
  ],
  SETUP_PROBLEM: [
    "A path, a worker, a package, a schedule, a certificate or a setting of the engine is not as the job may need it.",
    "Follow the message.",
  ],
};

type DoubtCode =
  | "HEADER_AMBIGUOUS"
  | "FORMAT_AMBIGUOUS"
  | "ENCODING_AMBIGUOUS"
  | "ROW_NOT_DATA"
  | "ROW_INCOMPLETE"
  | "COLUMN_MISSING"
  | "DATA_LEFT_OUT"
  | "INPUT_REPEATED"
  | "FILE_CHANGED"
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
  | "SCHEMAS_DIFFER"
  | "STORED_ROWS_LOST"
  | "OUTPUT_INCOMPLETE";

type AdviceCode =
  | "INPUT_EMPTY"
  | "ESTIMATE_COARSE"
  | "OPTION_IGNORED"
  | "UNCLASSIFIED"
  | "COLUMN_ADDED"
  | "DATA_UNUSUAL"
  | "HEADER_ABSENT"
  | "DOCUMENT_NOT_ROWS"
  | "ENCODING_GUESSED"
  | "EXTRAS_LEFT_OUT"
  | "READ_AS_TEXT"
  | "RECORDS_SKIPPED"
  | "CHECK_WARNED"
  | "VARIABLE_NOT_SENT"
  | "FIELD_UNCHECKED"
  | "ORDER_UNDEFINED"
  | "ESTIMATES_EQUAL"
  | "INSTANCE_EDITED"
  | "WORK_WASTED"
  | "WAITING"
  | "OUTPUT_FORM"
  | "COMMIT_REPORT"
  | "UPKEEP_INCOMPLETE"
  | "SETUP_PROBLEM";

/** The code of a warning. A later release may add codes. */
export type WarningCode = DoubtCode | AdviceCode;
