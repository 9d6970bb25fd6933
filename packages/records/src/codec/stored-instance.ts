/** Turns an instance with getters or a `toJSON()` into plain data, from which the decoder makes an instance copy. */
import {
  FanfoldError,
  hasMoreThanFields,
  hasToJson,
  instanceCopy,
  instancePartsOf,
  isInScript,
  isInstanceCopy,
  savedForm,
} from "@fanfold/job";

type Fields = Readonly<Record<string, unknown>>;

/** What is stored after the fields. */
export type StoredRest = readonly [
  getters: Fields,
  /** Why a getter or a hidden field could not be stored. Only a function that reads it fails. */
  lost: Readonly<Record<string, string>>,
  /** An entry without a value has that of its field. */
  json: readonly (readonly [name: string, value?: unknown])[] | Error | undefined,
  hasHiddenState: boolean,
];

/**
 * Returns `undefined` for an object that is of no use without its methods, such as an id or a time. A job refuses all
 * instances, so that it can compute their rows again.
 *
 * @param check throws for a value that is not plain data
 */
export function storedInstance(
  value: object,
  isRow: boolean,
  check: (fields: Fields) => void,
): readonly [Fields, StoredRest] | undefined {
  if (!isInstanceCopy(value) && !(isInScript() && isRecord(value, isRow))) return undefined;
  const { fields, getters, json, hasHiddenState } = instancePartsOf(value);
  if (json === undefined && hasToJson(value)) return undefined;
  const lost = new Map<string, string>();
  const ifPlain = (name: string, get: () => unknown): [string, unknown][] => {
    try {
      const part = get();
      // No function has asked for this promise.
      if (part instanceof Promise) part.catch(() => undefined);
      check({ [name]: part });
      return [[name, part]];
    } catch (thrown) {
      lost.set(name, FanfoldError.from(thrown).message);
      return [];
    }
  };
  const own = Object.entries(fields).flatMap(([name, part]) =>
    json === undefined || Object.hasOwn(json, name) ? [[name, part]] : ifPlain(name, () => part),
  );
  const gotten = [...getters].flatMap(([name, get]) => ifPlain(name, get));
  const saved =
    json === undefined || json instanceof Error
      ? json
      : Object.entries(json).map(([name, part]) =>
          part === fields[name] ? ([name] as const) : ([name, savedForm(part)] as const),
        );
  return [
    Object.fromEntries(own),
    [Object.fromEntries(gotten), Object.fromEntries(lost), saved, hasHiddenState],
  ];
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

export function restoredInstance(fields: Fields, [gotten, lost, saved, hasHiddenState]: StoredRest): object {
  const getters = new Map(Object.entries(gotten).map(([name, value]) => [name, () => value]));
  for (const [name, reason] of Object.entries(lost))
    getters.set(name, () => {
      throw new FanfoldError(
        "VALUE_UNSUPPORTED",
        `the field "${name}" could not be stored with its row: ${reason}`,
        { details: { field: name } },
      );
    });
  const json =
    saved === undefined || saved instanceof Error
      ? saved
      : Object.fromEntries(
          saved.map((entry) => [entry[0], entry.length === 1 ? fields[entry[0]] : entry[1]]),
        );
  return instanceCopy({ fields, getters, json, hasHiddenState });
}

/** Returns advice on how to make plain data of an instance. `path` leads to it from the row. */
export function conversionOf(value: object, path: readonly (string | number)[]): string {
  const converted = (code: string): string =>
    "toDate" in value
      ? `${code}.toDate()`
      : hasText(value)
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
