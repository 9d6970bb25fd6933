/** The part of the package's exports that is about values. */
export { hasFields, hasToJson, isBuiltInValue } from "./built-in-values.js";
export { copyOf, fieldsBesideElements } from "./copy-of.js";
export {
  columnTimeOf,
  copyOfDate,
  dayAt,
  epochNanosOf,
  finerNanosOf,
  fineTimeAt,
  isDayObject,
  msPerDay,
  restoreTime,
  timeAt,
  timeOfNanos,
} from "./dates.js";
export { Decimal, hasDecimal } from "./decimal.js";
export { inSmallerUnit, msOfDuration } from "./duration.js";
export { gettersOfClass, hiddenStateOf } from "./hidden-state.js";
export {
  hasMoreThanFields,
  isInstanceCopy,
  isLiteral,
  lostFields,
  lostFieldsOf,
} from "./instance-copy.js";
export type { Emit, Key } from "./key.js";
export { KeyMap } from "./key-map.js";
export {
  compareKeys,
  identityOf,
  isMissing,
  isNumeric,
  type KeyType,
  keyTypeOf,
} from "./key-order.js";
export { literal, literalKey, valueOfLiteral } from "./literal.js";
export { isRawJson, rawJson } from "./raw-json.js";
export {
  builtInNameOf,
  isByteArray,
  isDateObject,
  isDatePrototype,
  isErrorObject,
  isMapObject,
  isOfBuiltIn,
  isPromiseObject,
  isRootPrototype,
  isSetObject,
} from "./realms.js";
export {
  asDate,
  calendarDayOf,
  isTemporal,
  type TemporalKind,
  type TemporalTime,
  type TimeKind,
  temporalKindOf,
  temporalKinds,
  temporalOf,
  timeKindOf,
} from "./temporal.js";
export { hashOf, hashOfText, mixBits, wholeHasher } from "./value-hash.js";
export { visibleText } from "./visible-text.js";
