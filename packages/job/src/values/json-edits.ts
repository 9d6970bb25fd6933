/** Finds what functions have done to an instance copy, and applies it to the result of `toJSON()`. */
import { type Fields, hasFields, isObject } from "./built-in-values.js";
import { areAlike, attempted, isHidden, merged, snapshotOf } from "./json-merge.js";
import { columnsFieldOf, type InstanceParts, type JsonNotes, noteAfter, plainAdvice } from "./json-notes.js";

export interface EditedJson {
  readonly json: Fields;
  readonly notes: JsonNotes;
}

const absent = Symbol("absent");

export class JsonEdits {
  readonly #parts: InstanceParts;
  readonly #json: Fields;
  /** Snapshots of the fields that are shown or that a note names, and of what is shown for them. */
  readonly #snapshots = new Map<string, { readonly before: unknown; readonly shown: unknown }>();
  readonly #holder: string | undefined;
  readonly #columns: Fields;

  constructor(parts: InstanceParts, json: Fields) {
    this.#parts = parts;
    this.#json = json;
    this.#holder = columnsFieldOf(parts, json);
    this.#columns = this.#holder === undefined ? {} : { ...(parts.fields[this.#holder] as Fields) };
    for (const [name, shown] of Object.entries(json))
      this.#watch(parts.notes?.get(name)?.alias ?? name, shown);
    // A hidden getter may load data, so it is not called.
    for (const { sources = [] } of parts.notes?.values() ?? [])
      for (const name of sources)
        if (!parts.getters.has(name) || name in this.#columns) this.#watch(name, undefined);
  }

  applyTo(row: Fields): EditedJson {
    const [json, notes] = [new Map(Object.entries(this.#json)), new Map(this.#parts.notes)];
    const changes = this.#changesOf(row);
    for (const name of changes.size === 0 ? [] : json.keys()) {
      const note = notes.get(name);
      const field = changes.has(name) ? name : (note?.alias ?? name);
      const [change, old] = [changes.get(field), this.#snapshots.get(field)];
      if (change === undefined) {
        if (note !== undefined)
          notes.set(
            name,
            noteAfter(name, note, (source) => changes.has(source)),
          );
        continue;
      }
      const isOverwritten = field === name && !isObject(change.now) && note?.warning === undefined;
      if (change.value === absent || isOverwritten) notes.delete(name);
      if (change.value === absent) json.delete(name);
      else if (old === undefined || areAlike(old.shown, old.before))
        json.set(name, this.#isShownItself(name) ? change.value : change.now);
      else if (!isHidden(this.#json[name], old.before)) {
        const onUnsure = (path: string): unknown =>
          notes.set(name, { ...note, warning: unsure(name + path) });
        json.set(name, merged({ ...old, now: change.now }, { onUnsure }));
      }
    }
    for (const [name, { value }] of changes)
      if (value !== absent && !this.#wasThere(name) && !Object.hasOwn(this.#columns, name))
        json.set(name, value);
    // Branches and matches get equal copies of a row's objects, and another of them may have edited the original.
    for (const [name, { shown }] of this.#snapshots) {
      if (changes.has(name) || !json.has(name)) continue;
      if (this.#isShownItself(name)) json.set(name, row[name]);
      else if (
        !areAlike(
          attempted(() => snapshotOf(json.get(name), shown)),
          shown,
        )
      )
        json.set(name, shown);
    }
    return { json: Object.fromEntries(json), notes };
  }

  #isShownItself(name: string): boolean {
    return Object.hasOwn(this.#parts.fields, name) && this.#json[name] === this.#parts.fields[name];
  }

  #wasThere(name: string): boolean {
    return Object.hasOwn(this.#parts.fields, name) || this.#parts.getters.has(name);
  }

  #watch(name: string, shown: unknown): void {
    if (this.#snapshots.has(name) || !this.#wasThere(name)) return;
    const { fields, getters } = this.#parts;
    const value = attempted(getters.get(name) ?? (() => fields[name]));
    const before = attempted(() => snapshotOf(value, shown));
    this.#snapshots.set(name, {
      before,
      shown: value === shown ? before : attempted(() => snapshotOf(shown, shown)),
    });
  }

  /** Returns the changed fields with their values, and with snapshots of those. */
  #changesOf(row: Fields): Map<string, { readonly value: unknown; readonly now: unknown }> {
    const { fields, getters } = this.#parts;
    const values = new Map<string, unknown>();
    for (const name of this.#snapshots.keys())
      values.set(
        name,
        attempted(() => row[name]),
      );
    const columns = this.#holder === undefined ? undefined : row[this.#holder];
    if (hasFields(columns))
      for (const name of Object.keys({ ...this.#columns, ...columns }))
        if (!Object.hasOwn(columns, name)) values.set(name, absent);
        else if (!areAlike(columns[name], this.#columns[name])) values.set(name, columns[name]);
    for (const [name, value] of Object.entries(row))
      if (!Object.hasOwn(fields, name) || !Object.is(value, fields[name])) values.set(name, value);
    for (const name of [...Object.keys(fields), ...getters.keys()])
      if (!Object.hasOwn(row, name)) values.set(name, absent);
    return new Map(
      [...values].flatMap(([name, value]) => {
        const old = this.#snapshots.get(name);
        const now = old === undefined ? value : (attempted(() => snapshotOf(value, old.shown)) ?? value);
        return old !== undefined && areAlike(old.before, now) ? [] : [[name, { value, now }]];
      }),
    );
  }
}

function unsure(path: string): string {
  return `The toJSON() of a row formatted "${path}" before a function changed the row, so the saved value may lack the change or the formatting. ${plainAdvice}`;
}

/** Returns a warning if the value that a step has computed for a field has a part that `toJSON()` hides in that field. */
export function warningOfRevealed(
  { fields, getters, json }: InstanceParts,
  name: string,
  value: unknown,
): string | undefined {
  const shown = hasFields(json) ? json[name] : undefined;
  if (typeof shown !== "object" || typeof value !== "object" || shown === fields[name]) return undefined;
  const paths: string[] = [];
  attempted(() => {
    const [own, before, now] = [shown, getters.get(name)?.() ?? fields[name], value].map((each) =>
      snapshotOf(each, shown),
    );
    merged({ shown: own, before, now }, { onUnsure() {}, onHidden: (path) => paths.push(path) });
  });
  return (
    paths[0] &&
    `"${name}${paths[0]}" is saved because withFields() has copied it, although the toJSON() of a row leaves it out. ${plainAdvice}`
  );
}
