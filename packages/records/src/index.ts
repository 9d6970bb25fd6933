export { returnBytes, takeBuffer } from "./buffer-pool.js";
export { decodeKey, decodeValue, encodeForHash, encodeKey, encodeValue } from "./codec/codec.js";
export { asBuffer, compareBytes, copyBytes, equalBytes } from "./codec/compare-bytes.js";
export { DecodedColumn, readRow } from "./codec/decoded-column.js";
export {
  descendingKey,
  descendingNumbers,
  keyOfDescending,
  writeDescendingNumber,
} from "./codec/descending-key.js";
export { decodeKeyAt } from "./codec/key-decoder.js";
export { KeyEncoder, writeFlatTuple, writeNumber } from "./codec/key-encoder.js";
export {
  tagBigint,
  tagBytes,
  tagEnd,
  tagFalse,
  tagNull,
  tagNumber,
  tagString,
  tagTuple,
} from "./codec/key-tags.js";
export { latin1Slice, textAt, ucs2Write, utf8Slice } from "./codec/native-text.js";
export { numberTextMax, putDigits, putNumberText } from "./codec/number-text.js";
export { putInteger } from "./codec/number-values.js";
export { addPlainPrototype, isPlainPrototype } from "./codec/plain-prototypes.js";
export { partBytesMax, putKeyPart, putKeyText, putText, putValue } from "./codec/short-parts.js";
export { copyBuffer, offHeap } from "./codec/small-buffers.js";
export { copyWords, isAsciiText, textSlackBytes, Utf8Texts, viewOf } from "./codec/utf8-texts.js";
export {
  decodeNumberAt,
  decodeValueAt,
  isNumberHead,
  nextArrayLength,
  nextNumbers,
  nextValue,
  numberEndAt,
  seekValue,
  skipValue,
  valuePosition,
} from "./codec/value-decoder.js";
export { ValueEncoder } from "./codec/value-encoder.js";
export {
  bufferClass,
  isPlainScalar,
  shortStringMax,
  statesMark,
  valueArray,
  valueAscii,
  valueDate,
  valueDay,
  valueDouble,
  valueFineTime,
  valueInstance,
  valueNull,
  valueRawJson,
  valueShortString,
  valueUndefined,
  valueUtf8,
  valueView,
} from "./codec/value-tags.js";
export {
  type Column,
  type ColumnBatch,
  columnsCode,
  holdsDates,
  layoutOf,
  type RowReader,
  rowReader,
  rowsOf,
  storedAt,
  valueAt,
  valueCode,
  valueMakers,
} from "./columns.js";
export { descriptor } from "./descriptor.js";
export { type Disk, type DiskUse, diskFullError, diskOf, isDiskFull } from "./full-disk.js";
export { bytesHash } from "./hash/bytes-hash.js";
export { grown } from "./hash/hash-slots.js";
export { KeyTable, stagedKeysMax } from "./hash/key-table.js";
export { entryBytes, type NumericFold, NumericTable, numericFolds } from "./hash/numeric-table.js";
export type { Partitioner } from "./hash/partitioner.js";
export { type KernelLines, SortedEntries } from "./hash/sorted-entries.js";
export { instantiate, wasmPageBytes } from "./kernel/instantiate.js";
export {
  areKernelsOn,
  type GrowingMemory,
  Kernel,
  PlainMemory,
  returnKernel,
  takeKernel,
} from "./kernel/kernel.js";
export { compressLz4, decompressLz4 } from "./kernel/lz4.js";
export {
  blockBytes,
  bufferBytesMax,
  bufferRecordsMax,
  compressionRatioMin,
  compressionRetryBlocks,
  counterNameMax,
  countersMax,
  keyBytesMax,
  memoryBytesDefault,
  mergeFilesMax,
  mergeSourcesMax,
  mergeWindowBytesMax,
  mergeWindowsBytesMax,
  namedOutputsMax,
  progressIntervalMs,
  sampleKeysPerRecord,
  skipMessageMax,
  skipsNamedMax,
  tinySourceBytesMax,
  tinySourceWeight,
  trialBytesMax,
  valueBytesMax,
  yieldIntervalMs,
} from "./limits.js";
export { MemoryBudget, type MemoryLimits, type Reservation } from "./memory-budget.js";
export {
  placeholderOf,
  placeholderPrefix,
  recordsName,
  recordsOf,
  skippedOutputName,
  twinOf,
} from "./output-names.js";
export type {
  BlockLayout,
  FixedBlock,
  GatheredLayout,
  InternalWriterSpec,
  LineNumbers,
  RawKind,
  RawPair,
  RecordBatch,
  RecordBlock,
  RecordPosition,
  RecordSink,
  RecordSource,
  RowTaker,
  SinkFactory,
  SinkSummary,
} from "./ports.js";
export { BatchEncoder } from "./rows/batch-encoder.js";
export { rowFieldsMax } from "./rows/field-heads.js";
export { FieldShapes } from "./rows/field-shapes.js";
export { PlainCopier } from "./rows/plain-copier.js";
export { RowColumns } from "./rows/row-columns.js";
export { RowEncoder } from "./rows/row-encoder.js";
export { ColumnReader } from "./scan/column-reader.js";
export { FallbackLines } from "./scan/fallback-lines.js";
export type { CellWatch } from "./scan/field-scanner.js";
export { type FieldLayout, FieldScanner, fitsScanner } from "./scan/field-scanner.js";
export { canScan } from "./scan/path-scanner.js";
export {
  type NumberedWords,
  type Numbers,
  numberedBytesMax,
  paddingBytes,
  sumsAtOnce,
  TextNumberer,
  touchTexts,
} from "./scan/text-numberer.js";
export { WordClass, WordMarker } from "./scan/word-class.js";
