export { archiveCuts } from "./archives/archive-files.js";
export { type MemberRange, memberRanges } from "./archives/member-ranges.js";
export { decompressed } from "./avro/avro-codecs.js";
export { AvroContainer, avroContainerOf } from "./avro/avro-container.js";
export { type AvroType, avroLibrary } from "./avro/avro-library.js";
export { readRecords } from "./binary/record-file.js";
export { ColumnNames } from "./columns/column-names.js";
export {
  type ColumnType,
  declaredType,
  declaredValues,
  lacksType,
  namingFormat,
} from "./columns/column-types.js";
export {
  checkStoredRange,
  type FormType,
  type StoredForm,
  storedFormsOf,
  withStoredForms,
} from "./columns/stored-forms.js";
export { listOf, type StoredPart, storedPart } from "./columns/stored-parts.js";
export { commentAbove, filledCells, findHeader, firstRowOf } from "./columns/table-header.js";
export type { StoredType } from "./columns/table-rows.js";
export {
  declaringOption,
  differingHeaders,
  hasOpenUnit,
  infersHeader,
  infersTypes,
  type SchemaNote,
  SchemaUnion,
  schemaNoteIn,
  schemaNotePath,
} from "./columns/table-schema.js";
export { isTimeType } from "./columns/time-types.js";
export { declaredBounds, type FieldBounds, mayMatch, type StoredBounds } from "./columns/value-bounds.js";
export { lookAtEnd } from "./csv/csv-format.js";
export { findSeparator, separatorBesides, tryStyle } from "./csv/csv-separator.js";
export { atLine, withLineNumber, withRowNumber } from "./error-line.js";
export { filesToLookInto } from "./fetch-plans.js";
export { unsupported } from "./file-errors.js";
export { FileHeaders } from "./file-headers.js";
export { FileList, fileListExtension, isFileList, listEntries, listedFiles } from "./folders/file-list.js";
export { declaredFields, fileReader, folderMayMatch, folderNulls } from "./folders/folder-columns.js";
export {
  folderChoice,
  folderDate,
  foldersOf,
  folderTimeKey,
  folderValues,
  nullName as nullFolderName,
} from "./folders/folder-names.js";
export { RowFolders } from "./folders/row-folders.js";
export type { FileLook } from "./format.js";
export { withGuessAdvice } from "./guessed-fields.js";
export { type Compression, checkIsText, compressionOf } from "./input-content.js";
export { guessedNesting } from "./json/guessed-values.js";
export { isJsonDocument } from "./json/json-document.js";
export { formatReader } from "./known-formats.js";
export { readListedFile } from "./listed-files.js";
export { isMarker } from "./marker-names.js";
export { MessageRecords } from "./message-records.js";
export { beginningOf, type OpenableRange, type OpenInput, openRange } from "./open-input.js";
export { SourceRecords } from "./own/source-records.js";
export type { Constant, FileView, ViewColumn } from "./parquet/file-view.js";
export { storedBounds } from "./parquet/group-choice.js";
export { openParquet, type ParquetFile, parquetEnds, rowGroupsOf } from "./parquet/parquet-file.js";
export {
  describeParquet,
  type ParquetInput,
  parquetBatches,
  parquetSpans,
} from "./parquet/parquet-records.js";
export { isFlat, meaningOf } from "./parquet/parquet-values.js";
export { fixedBytesOf, microsOfTime, uuidBytes } from "./parquet/stored-leaves.js";
export { hasStoredForms } from "./parquet/stored-schema.js";
export { quotedStart } from "./quoted-start.js";
export { type FetchPlan, readAhead, readsAhead } from "./read-ahead.js";
export { beginWarnings, warnOnce } from "./reader-warning.js";
export { fileRecords, lookIntoFile, type RecordSourceLimits } from "./record-source.js";
export { createSinkFactory } from "./sink-factory.js";
export { sourceFailed, withoutFunctions } from "./source-errors.js";
export { isMalformed } from "./text/malformed.js";
export { type Beginning, TextStream } from "./text/text-stream.js";
export { type CellOptions, currencyIn, isNumberType, nullText, numberTextOf } from "./values/cell-values.js";
export { DatePattern, isoMoment } from "./values/date-pattern.js";
export { patternsFitting } from "./values/date-values.js";
export { isFields, jsonTextOf } from "./values/json-text.js";
export { exactValue } from "./values/json-values.js";
export { openShape } from "./values/open-numbers.js";
export { decimalText, floorDivided, isoText, timeText, uuidText } from "./values/stored-values.js";
export { msPerDay } from "./values/whole-days.js";
export { isShortenedId, isWrittenAsDouble, wholeDigits } from "./values/whole-numbers.js";
export { writtenRows } from "./written-rows.js";
export { isMissingCell, isNumberCell } from "./xlsx/sheet-records.js";
