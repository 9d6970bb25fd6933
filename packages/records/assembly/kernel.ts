/**
 * The exports of the binary. Nothing in it allocates: the caller owns the memory and passes all addresses.
 */
export { lastTouched, tableArena, tableCount, useTable } from "./table";
export { useColumns, useKey } from "./columns";
export { foldColumns, useFold } from "./fold-columns";
export { blockEnd, itemPartition, sortEntries, sortedCount, writeBlock } from "./drain";
export { addEntries, addNumbered, addToEach, clearSums, foldBlock, foldKeys } from "./fold";
export { copyValues, linesNeedFallback, linesStop, writeLines } from "./lines";
export { delimitedNeedsFallback, delimitedStop, scanDelimited, useComments, useDelimited } from "./delimited";
export { useCells } from "./delimited-fields";
export { useHeader } from "./header-names";
export { jsonNeedsFallback, jsonStop, scanJson } from "./json";
export { useJson } from "./json-members";
export { appendColumns, pairsNeedFallback, pairsEnd } from "./pairs";
export { encodeStrings } from "./string-keys";
export { mergedStates, mergeStates } from "./states";
export { recallTexts } from "./recall";
export { markWords } from "./marks";
export { countWords, numberWords, wordsStop, wordsTaken } from "./words";
export { appendFixed, placeByHash, placeByRange, useRows } from "./rows";
export { placesOf, sortRows } from "./sort";
export { gather, gatheredEnd, gatherFixed, gatherLines, putGathered } from "./gather";
export { endSource, mergeKeys, mergeSome, mergeWaiting, openSource, useMerge } from "./merge";
export { pathsStop, scanPaths } from "./json-paths";
export { compressLz4, decompressLz4 } from "./lz4";
