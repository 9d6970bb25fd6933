/**
 * Observes the reads of fields that may be in no row: whether any row has the field where the rows begin, and whether the function
 * uses it. Only the whole stage can judge that; see `findings.ts` in `job`.
 */
import { fieldAdvice, fieldsShownMax, unparsedField, warnJob } from "@fanfold/job";
import {
  type FieldRead,
  namedRowsMax,
  namesOf,
  type PipelineSteps,
  pathOf,
  textOfRead,
  valuesAt,
} from "@fanfold/planner";
import type { Observer } from "./observer.js";
import { looks } from "./value-probe.js";

/** A search for the field of a read, at one of its origins or before its function. */
export interface Search {
  /** Undefined for a field that a step names. */
  readonly read: FieldRead | undefined;
  readonly key: string;
  readonly path: readonly string[];
  readonly isOrigin: boolean;
  readonly names: Set<string>;
  /** How many objects have lacked the field. */
  count: number;
  isUsed: boolean;
}

export function searchFor(wanted: FieldRead | string, field: string, isOrigin: boolean): Search {
  const [read, key] =
    typeof wanted === "string" ? [undefined, wanted] : [wanted, `${wanted.step} ${wanted.field}`];
  return { read, key, path: pathOf(field), isOrigin, names: new Set(), count: 0, isUsed: false };
}

export const placeOf = (step: number, hasColumns = false): string =>
  `the ${hasColumns ? "columns" : "rows"} of step ${step}`;

function lackOf(
  { read, key }: Search,
  names: readonly string[],
): { field: string; others: string[]; meant: string | undefined } {
  const others = names.slice(0, fieldsShownMax + 1).map((name) => name.slice(0, 30));
  return { field: key, others, meant: read?.meantAmong(names) };
}

/** Reports what the searches at an origin have found. @param isPartial whether a limit has left rows unread */
export function reportOrigin(observer: Observer, step: string, search: Search, isPartial: boolean): void {
  if (search.count > 0)
    observer.add({
      type: "without",
      step,
      ...lackOf(search, [...search.names]),
      ...(isPartial && { isPartial }),
    });
}

export class ReadProbe {
  /** Whether rows must still be passed to `see`. */
  isOpen: boolean;
  readonly #pipeline: PipelineSteps;
  readonly #found: Search[] = [];
  #searches: readonly Search[];

  constructor(
    {
      pipeline,
      of,
      observer,
      isCut,
    }: { pipeline: PipelineSteps; of: number; observer: Observer; isCut(): boolean },
    all: readonly Search[],
  ) {
    this.#pipeline = pipeline;
    this.#searches = all;
    this.isOpen = all.length > 0;
    observer.atEnd(() => {
      // Observations go to the log, so the usual task makes only one.
      if (all.length > 0 && this.#found.length === all.length)
        return observer.add({ type: "has", step: placeOf(of), field: "", isAll: true });
      for (const search of all)
        if (this.#found.includes(search)) observer.add({ type: "has", step: placeOf(of), field: search.key });
        else if (search.isOrigin) reportOrigin(observer, placeOf(of), search, isCut());
        else if (search.count > 0) this.#reportRead(observer, search);
    });
  }

  see(row: unknown): void {
    this.#searches = this.#searches.filter((search) => this.#goesOn(search, row));
    this.isOpen = this.#searches.length > 0;
  }

  #goesOn(search: Search, row: unknown): boolean {
    const { read, path, names, isOrigin } = search;
    const [name, holders] = [path.at(-1)!, valuesAt(row, path.slice(0, -1))];
    // A proxy, such as a row of `csv()`, may answer for a name that it does not list.
    const has = (holder: unknown): boolean =>
      name in Object(holder) ||
      (!isOrigin && search.count === 0 && Reflect.get(Object(holder), name) !== undefined);
    const [line] = isOrigin ? valuesAt(row, [unparsedField]) : [];
    if (holders.some(has) || (typeof line === "string" && line.includes(JSON.stringify(name)))) {
      this.#found.push(search);
      return false;
    }
    if (holders.length === 0) return true;
    const count = ++search.count;
    if (isOrigin || read === undefined) {
      if (count <= namedRowsMax) for (const other of holders.flatMap(namesOf)) names.add(other);
      return count !== namedRowsMax || read?.need !== "allowed" || read.meantAmong([...names]) !== undefined;
    }
    if (!search.isUsed && (count <= looks.first || count % looks.every === 0))
      search.isUsed = read.isCertain || (read.need === "needed" && isUsedBy(read, row));
    if (read.origins.length === 0) this.#warnAtOnce(search);
    return !search.isUsed && read.need === "needed" && read.f !== undefined;
  }

  /** No other task can change this, and a later step may make paid calls. */
  #warnAtOnce(search: Search): void {
    const read = search.read!;
    const meant = search.count === 1 ? read.meantAmong(read.names) : undefined;
    const code = meant === undefined ? codeOf(search) : "FIELD_MISSING";
    if (code)
      warnJob({
        code,
        text: `${textOfRead(this.#pipeline, read)} ${fieldAdvice(read.names, read.meantAmong(read.names))}`,
      });
  }

  #reportRead(observer: Observer, search: Search): void {
    const read = search.read!;
    if (read.origins.length === 0) return;
    const places = {
      origins: read.origins.map(({ of, hasColumns }) => placeOf(of, hasColumns)),
      of: placeOf(read.of),
    };
    const step = textOfRead(this.#pipeline, read);
    observer.add({ type: "read", step, ...lackOf(search, read.names), ...places, code: codeOf(search) });
  }
}

function codeOf({ read, isUsed }: Search): "FIELD_MISSING" | "FIELD_UNCHECKED" | undefined {
  if (!isUsed || read!.need === "allowed") return undefined;
  return read!.need === "needed" ? "FIELD_MISSING" : "FIELD_UNCHECKED";
}

/** Calls a function without effects once more, to find out whether its conditions let it use the field for this row. */
function isUsedBy({ f, field, isUnpacked }: FieldRead, row: unknown): boolean {
  if (f === undefined) return false;
  let isUsed = false;
  const marker = {
    [Symbol.toPrimitive](): void {
      isUsed = true;
    },
  };
  const get = (): unknown => {
    isUsed ||= !isUnpacked;
    return marker;
  };
  const withGetter = (value: unknown, [name, ...rest]: readonly string[]): unknown => {
    if (typeof value !== "object" || value === null) return value;
    if (Array.isArray(value)) return name === "" ? value.map((each) => withGetter(each, rest)) : value;
    if (rest.length > 0) return { ...value, [name!]: withGetter(Reflect.get(value, name!), rest) };
    return Object.defineProperty({ ...value }, name!, { get });
  };
  try {
    const result: unknown = (f as (row: unknown) => unknown)(withGetter(row, pathOf(field)));
    return isUsed || [result, ...Object.values(Object(result))].includes(marker);
  } catch {
    return isUsed;
  }
}
