/** Turns an instance with getters or a `toJSON()` into a plain row, and restores such a row. */
import {
  hasMoreThanFields,
  hasToJson,
  isDateObject,
  isErrorObject,
  isInScript,
  isInstanceCopy,
  plainRow,
  warnJob,
  withLostFields,
} from "@fanfold/job";

type Fields = Readonly<Record<string, unknown>>;

/** The data after the fields of a row. The first two parts name its lost fields. Only rows of earlier releases have more than one part. */
export type StoredRest = readonly [
  lost: Fields,
  unreadable?: Fields,
  /** The result of `toJSON()`, or its failure. An entry without a value has that of its field. */
  json?: readonly (readonly [name: string, value?: unknown])[] | Error,
];

/**
 * Returns `undefined` for an object that is of no use without its methods, such as an id or a time. A job refuses all
 * instances, so that it can compute their rows again.
 */
export function storedInstance(value: object, isRow: boolean): object | undefined {
  if (isInstanceCopy(value)) return value;
  const row = isInScript() && isRecord(value, isRow) ? plainRow(value) : value;
  return row === value ? undefined : (row as object);
}

/** Whether this is an instance of a subclass of `Date`, which a script stores without its class. It warns if that changes its hours. */
export function isStoredAsDate(value: object): boolean {
  if (!isDateObject(value) || !isInScript()) return false;
  if (value.getTimezoneOffset() - new Date(value.getTime()).getTimezoneOffset())
    warnJob({
      code: "LOCAL_TIME",
      text: `A step stores an instance of ${value.constructor.name}, which would come back as a plain Date whose getHours() and the like use the local time zone. Read those parts before that step, and convert it with new Date(value).`,
    });
  return true;
}

function isRecord(value: object, isRow: boolean): boolean {
  if (
    !hasMoreThanFields(value) ||
    [Symbol.toStringTag, Symbol.iterator, Symbol.asyncIterator, "then"].some((name) => name in value)
  )
    return false;
  return (isRow && hasToJson(value)) || (!hasText(value) && value.valueOf === Object.prototype.valueOf);
}

function hasText(value: object): boolean {
  try {
    return !String(value).startsWith("[object ");
  } catch {
    return false;
  }
}

export function restoredInstance(fields: Fields, [lost, unreadable, json]: StoredRest): object {
  if (isErrorObject(json)) throw json;
  const shown = json?.map((entry) => [entry[0], entry.length === 1 ? fields[entry[0]] : entry[1]]);
  return withLostFields(
    shown ? Object.fromEntries(shown) : fields,
    Object.keys({ ...fields, ...lost, ...unreadable }),
  );
}

/** Returns advice on how to make plain data of an instance. `path` leads to it from the row. */
export function conversionOf(value: object, path: readonly (string | number)[]): string {
  const converted = (code: string): string =>
    isDateObject(value)
      ? `new Date(${code})`
      : "toDate" in value
        ? `${code}.toDate()`
        : hasText(value) && !String(value).startsWith("{")
          ? `String(${code})`
          : hasToJson(value)
            ? `${code}.toJSON()`
            : `({ ...${code} })`;
  const [name] = path;
  if (name === undefined) return `map((row) => ${converted("row")})`;
  return path.length === 1 && /^[A-Za-z_$][\w$]*$/.test(String(name))
    ? `withFields({ ${name}: (row) => ${converted(`row.${name}`)} })`
    : converted("value");
}
