/**
 * The tags that begin encoded keys, which define the order of types. Never change one: stored keys are sorted
 * by them, and partitions are hashes of them.
 */

/** The byte that ends a tuple, or a string or byte string within one. It is less than every tag, so that prefixes sort first. */
export const tagEnd = 0x00;
export const tagNull = 0x02;
export const tagFalse = 0x03;
export const tagTrue = 0x04;
export const tagNumber = 0x05;
export const tagBigint = 0x06;
export const tagDate = 0x07;
export const tagString = 0x08;
export const tagBytes = 0x09;
export const tagTuple = 0x0a;
export const tagDecimal = 0x0b;

/** The bytes that begin the optional parts of a time; see `time-key.ts`. */
export const markTemporal = 0xf0;
export const markFiner = 0xf1;

/**
 * The byte that is written after a zero byte of data within a tuple, to tell it from a terminator. It is greater
 * than every tag, so that the order is kept.
 */
export const escapedZero = 0xff;

/**
 * The head byte of the bigint zero. The head byte holds sign and byte count: positive bigints have larger
 * ones, and negative bigints smaller ones.
 */
export const bigintZero = 0x80;
/** The largest byte count of a bigint that fits in its head byte. Larger counts are written as 32 bits after the head. */
export const bigintShortMax = 0x7e;
