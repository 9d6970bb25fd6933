/** The limits on reading, shuffling and writing records, each with its reason. Sizes are in bytes. */

/**
 * The maximum size of a key, which is compared, copied and sent whole. A larger one is probably a value, used
 * as a key by mistake.
 */
export const keyBytesMax: number = 1024 * 1024;
/** The maximum nesting depth of tuples in a key. Deeper nesting is a mistake, and recursion must end. */
export const keyDepthMax: number = 32;
/** The maximum size of a value, which is always held in memory whole. */
export const valueBytesMax: number = 256 * 1024 * 1024;
/** The maximum nesting depth of a value. It also detects a value that contains itself. */
export const valueDepthMax: number = 256;

export const memoryBytesDefault: number = 256 * 1024 * 1024;

/**
 * The uncompressed size of a block: large enough to amortise its header and a read, small enough that many
 * fit in a merge.
 */
export const blockBytes: number = 128 * 1024;
/**
 * The maximum number of records in a buffer before it is spilled, because sorting packs a record's index into
 * 24 bits.
 */
export const bufferRecordsMax: number = 2 ** 24;
/** The maximum size of a buffer. Positions in it are 32-bit, and a larger one sorts no faster anyway. */
export const bufferBytesMax: number = 2 ** 30;
/**
 * The maximum number of slots in the table of a numeric combiner, so that the positions of its words fit into
 * 31 bits.
 */
export const numericTableEntriesMax: number = 2 ** 24;
/**
 * The maximum number of sources of one merge. More are merged in several passes, so that memory stays
 * bounded.
 */
export const mergeSourcesMax: number = 512;
/**
 * A merge source up to this size is read in a single read. A kernel needs so little memory for it that eight
 * such sources count as one toward `mergeSourcesMax`.
 */
export const tinySourceBytesMax: number = 4096;
export const tinySourceWeight: number = 1 / 8;
/**
 * The maximum number of files that one merge keeps open. Further sources reopen their file for every read.
 * Some systems allow a process only 256, and user code needs some.
 */
export const mergeFilesMax: number = 100;
/** The maximum read-ahead of one source of a merge. Reading more at once gains nothing. */
export const mergeWindowBytesMax: number = 1024 * 1024;
/**
 * The maximum read-ahead of all sources of a merge together. If there are too many to read ahead within this
 * limit, they read block by block.
 */
export const mergeWindowsBytesMax: number = 16 * 1024 * 1024;
/** The lowest compression ratio that is worth the work. Blocks that compress less are stored uncompressed. */
export const compressionRatioMin: number = 1.25;
/** After a block has compressed poorly, this many blocks are stored uncompressed before compression is tried again. */
export const compressionRetryBlocks: number = 32;

/** The maximum number of named outputs that one attempt has open. Each takes a file and a buffer. */
export const namedOutputsMax: number = 256;
/** The maximum number of counters, because they are sent with every report of an attempt. */
export const countersMax: number = 1000;
export const counterNameMax: number = 200;

/**
 * The maximum output of one record that is held back, so that it can be discarded if the record is skipped.
 * Beyond that, the output is passed on, and the record can no longer be skipped.
 */
export const trialBytesMax: number = 16 * 1024 * 1024;
/** The number of bad records that a task's result describes. The file of skipped records has all of them. */
export const skipsNamedMax: number = 3;
/** The most characters of an error's message that are saved with a skipped record. */
export const skipMessageMax: number = 1000;

/** How long user code may block the event loop before heartbeats and aborts are handled. */
export const yieldIntervalMs: number = 50;
/** The minimum time between two progress reports. */
export const progressIntervalMs: number = 100;

/** The most keys that a sample keeps per requested record. A limit is needed because `map` may emit many keys for one record. */
export const sampleKeysPerRecord: number = 4;
