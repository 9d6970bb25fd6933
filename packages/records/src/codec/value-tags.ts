/** The tags that begin encoded values. A first byte of 0x80 or more is not a tag, but encodes one of the integers 0 to 127. */

export const valueUndefined = 0x00;
export const valueNull = 0x01;
export const valueFalse = 0x02;
export const valueTrue = 0x03;
/**
 * The tags of 32-bit integers. The magnitude follows as a varint; for a negative number `n`, it is `-1 - n`.
 */
export const valueInt = 0x04;
export const valueNegativeInt = 0x05;
export const valueDouble = 0x06;
export const valueBigint = 0x07;
export const valueNegativeBigint = 0x08;
/** The tag of a long ASCII string. Its length follows in 32 bits. */
export const valueAscii = 0x09;
/** The tag of a long well-formed string in UTF-8. Its byte count follows in 32 bits. */
export const valueUtf8 = 0x0a;
/** The tag of any other string, which is stored as little-endian UTF-16. */
export const valueUtf16 = 0x0b;
/** The tag of a `Date`. Its `columnTimeOf` follows as a double. */
export const valueDate = 0x0c;
export const valueArrayBuffer = 0x0d;
/** The tag of a typed array or `DataView`. It is followed by the index of its class in `viewClasses`, the byte count and the bytes. */
export const valueView = 0x0e;
export const valueArray = 0x0f;
export const valueObject = 0x10;
/** The tag of an object without a prototype. */
export const valueBareObject = 0x11;
export const valueMap = 0x12;
export const valueSet = 0x13;
export const valueRegExp = 0x14;
export const valueError = 0x15;
export const valueKeyMap = 0x16;
/** The tag of a `Decimal`. It is followed by its scale as a varint, and its units as an encoded bigint. */
export const valueDecimal = 0x17;
/** The fields of an object, and then a `StoredRest`. */
export const valueInstance = 0x18;
/** The tag of a result of `JSON.rawJSON()`. Its text follows as an encoded string. */
export const valueRawJson = 0x19;
/** The tag of a day. Its milliseconds follow as a double. */
export const valueDay = 0x1a;
/** The tag of a time that a double cannot hold. Its milliseconds follow as a double, and its finer nanoseconds as a varint. */
export const valueFineTime = 0x1b;
/** The tag of a Temporal value. It is followed by its index in `temporalKinds`, and its text as an encoded string. */
export const valueTemporal = 0x1c;
/** The first byte of a group's encoded aggregator states. No encoded value begins with it. */
export const statesMark = 0x1f;
/** The base tag of Latin-1 strings of up to 31 characters. The string's length is added to it. */
export const valueShortString = 0x20;
export const shortStringMax = 0x1f;
export const valueSmallInt = 0x80;

type ViewClass = new (buffer: ArrayBuffer) => ArrayBufferView;
/** The classes of typed arrays. A class's index is stored on disk, so new ones may only be appended. */
export const viewClasses: readonly ViewClass[] = [
  Uint8Array,
  Int8Array,
  Uint8ClampedArray,
  Int16Array,
  Uint16Array,
  Int32Array,
  Uint32Array,
  Float32Array,
  Float64Array,
  BigInt64Array,
  BigUint64Array,
  DataView,
];
/** The value that marks a `Buffer`, in place of an index in `viewClasses`. */
export const bufferClass = 0x80;

/**
 * The error classes that can be encoded, with their name, message and cause. A class's index is stored on
 * disk, so new ones may only be appended.
 */
export const errorClasses: readonly (new (message: string) => Error)[] = [
  Error,
  EvalError,
  RangeError,
  ReferenceError,
  SyntaxError,
  TypeError,
  URIError,
];

/** Whether a value is a primitive that can always be encoded. */
export function isPlainScalar(value: unknown): boolean {
  const type = typeof value;
  return (
    type === "string" || type === "number" || type === "boolean" || type === "undefined" || value === null
  );
}
