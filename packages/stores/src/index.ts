export { bzip2Decompressor } from "./bytes/bzip2-decompressor.js";
export { ConvertedBlock, converted, utf8Of } from "./bytes/converted-lines.js";
export { DecompressingReader } from "./bytes/decompressing-reader.js";
export {
  featherOne,
  insideCompressed,
  notText,
  type Signature,
  signatureOf,
  xmlRecipe,
} from "./bytes/file-signature.js";
export { GzipReader } from "./bytes/gzip-reader.js";
export { HeldBytes } from "./bytes/held-bytes.js";
export { edgeBytes, edgesCrcOf, headOf, inputChanged } from "./bytes/input-change.js";
export { type ByteReader, type ByteSpan, bytesAt, fillFrom, type InputFile } from "./bytes/input-file.js";
export {
  blockBytesDefault,
  type LineBlock,
  LineBlocks,
  recordBytesMax,
  recordTooLarge,
} from "./bytes/line-blocks.js";
export { feedsIn, LineCounter } from "./bytes/line-counter.js";
export { lastLineFeed } from "./bytes/line-feeds.js";
export { openInput, statOf, unsupportedInput } from "./bytes/local-file.js";
export { type Compress, type Outlet, OutputFile } from "./bytes/output-file.js";
export { PeekedBytes } from "./bytes/peeked-bytes.js";
export { type Rewrite, RewrittenBytes, returnsToLineFeeds } from "./bytes/rewritten-bytes.js";
export { inputName, isStandardInput, spoolStandardInput } from "./bytes/standard-input.js";
export { type NextChunk, StreamFile } from "./bytes/stream-file.js";
export { markedEncoding, singleBytes, type TextEncoding, type Units } from "./bytes/text-encoding.js";
export {
  type TextForm,
  textEncodingOf,
  textFormOf,
  textHeadBytes,
} from "./bytes/text-form.js";
export { decompressZstd } from "./bytes/zstd-decompressor.js";
export { DiskSort } from "./disk/disk-sort.js";
export { ExactFolders } from "./disk/exact-folders.js";
export { chunksOfFile } from "./disk/file-chunks.js";
export { filesOnDisk } from "./disk/files-on-disk.js";
export { entriesIn, entriesToTake, isValueFolder } from "./disk/folder-entries.js";
export { closeLike, takeAccessOf } from "./disk/followed-access.js";
export { manifestHead, manifestIfAny, manifestParts, readManifest } from "./disk/manifest-files.js";
export { isFolderRemoved } from "./disk/removed-folder.js";
export { garbageRemoval, removeTree, treeRemoval, valueFolderRemoval } from "./disk/removed-tree.js";
export { type SpilledPart, SpillFile } from "./disk/spill-file.js";
export { syncFolder, syncFolderIfAny } from "./disk/sync-folder.js";
export {
  changesAtATime,
  type FileState,
  type Files,
  type InputFiles,
  listAll,
  type Note,
  requestsAtATime,
  type StagedFile,
  unfinishedEnding,
} from "./files.js";
export { eachInParallel, inParallel, mapInParallel, together } from "./in-parallel.js";
export {
  includesJob,
  type Manifest,
  type ManifestFile,
  type ManifestHead,
  type ManifestPart,
  manifestName,
  namesOf,
  pendingName,
  uncountedNames,
} from "./manifest.js";
export { manifestChunkBytes, manifestHeadIn, manifestText } from "./manifest-text.js";
export {
  attachedBytes,
  attachedReader,
  attachmentOf,
  isAttached,
  useAttachedFiles,
  withAttachedFiles,
} from "./objects/attached-files.js";
export { joinedSpans, overreadBytes, smallObjectBytes } from "./objects/fetched-spans.js";
export { filesAt, isGone } from "./objects/files-at.js";
export { chunksFrom, filesInStore, inputFilesInStore, startOf } from "./objects/files-in-store.js";
export { accessProblem, checkReadable } from "./objects/host-access.js";
export {
  builtInSchemes,
  lentAccess,
  outputStoreOf,
  storeOf,
  storeVariables,
} from "./objects/known-stores.js";
export { removeObjects, whileTrue } from "./objects/leased-store.js";
export { openFile, prefetch } from "./objects/open-file.js";
export { inStoreRunAt, needsStoreRun } from "./objects/run-at.js";
export { isSameFolder } from "./objects/same-folder.js";
export {
  isAccessDenied,
  isRefusedByStore,
  listedObjectError,
  objectInputError,
  objectOutputError,
} from "./objects/store-errors.js";
export { partitionEscapeAt, removeEmptyFolders } from "./objects/store-folders.js";
export { urlLikeHint, urlLikeWarnings } from "./objects/url-like-paths.js";
export { bytesOf, type FolderFiles, filesIn, visibleFilesBelow, wholeFile } from "./objects/whole-files.js";
export { OpenCalls, openCalls } from "./open-calls.js";
export { inputError, osCodeOf, outputError } from "./os-error.js";
export { defineStore, type StoreDefinition } from "./places/define-store.js";
export { isOnHdfs } from "./places/hdfs-location.js";
export {
  isInStore,
  isRelativeLocation,
  isWithin,
  locationFrom,
  mountedLocations,
  objectLocation,
  objectPlaceOf,
  resolveLocation,
} from "./places/object-place.js";
export {
  bufferOf,
  chunksOf,
  type InputStore,
  isMissing,
  isReplaced,
  ObjectMissing,
  ObjectReplaced,
  type ObjectStore,
  type StoredObject,
  type Upload,
  type UploadedPart,
} from "./places/object-store.js";
export {
  type ObjectStart,
  obeysConditions,
  type ProbedStore,
  partBytesLeast,
  partsAtATime,
  uploadParts,
  writeInParts,
} from "./places/object-writes.js";
export { acceptAccess, Renewed, useAccess } from "./places/store-access.js";
export { checkedEndpoint, proxiesOf } from "./requests/s3-settings.js";
export { ServiceError } from "./requests/service-error.js";
export { type Answer, send as sendRequest, withRetries } from "./requests/service-requests.js";
export { catalogVariables } from "./services/catalog-access.js";
export { forgetDownloads } from "./services/downloads.js";
export { type Grant, grantAccess } from "./services/granted-access.js";
export { type S3Access, s3Access, useS3Access } from "./services/s3-access.js";
export { listTree, started } from "./services/tree-listing.js";
export type { WebFile } from "./services/web-store.js";
export { shellWord } from "./shell-words.js";
export { atOnce, atOnceIfFew, inTurns, paced, type Steps } from "./steps.js";
export {
  currentRunToken,
  currentStoreRun,
  inStoreRun,
  keepingRun,
  StoreRun,
  storeUsageSoFar,
  uninterrupted,
} from "./store-run.js";
export { copiedVariables, type Variables } from "./store-variables.js";
