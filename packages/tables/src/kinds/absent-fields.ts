/**
 * Finds the optional fields that none of a job's rows has, which are often misspelled. An update leaves such a column alone. An
 * upsert or a sync replaces whole rows, so the merge is refused if it would erase stored values.
 */
import { isFields } from "@fanfold/formats";
import { type ColumnSpec, ownField } from "@fanfold/job";

/** The number of a field that rows lack, and the undeclared spelling in which they have it, if any; `null` if they set it to `undefined`. */
export type Absence = readonly [field: number, spelling?: string | null];

interface OptionalField {
  /** The keys that lead to the field's struct; none for a column. */
  readonly outer: readonly string[];
  readonly key: string;
  readonly declared: ReadonlySet<string>;
}

/** The optional columns of a job, and the optional fields of its structs. */
export class OptionalFields {
  readonly #fields: readonly OptionalField[];

  constructor(columns: readonly ColumnSpec[]) {
    this.#fields = optionalIn(
      columns.map((column) => [column.name, column]),
      [],
    );
  }

  /** Returns the name of the field's column, and then its keys in that. */
  pathOf(field: number): readonly string[] {
    const { outer, key } = this.#fields[field]!;
    return [...outer, key];
  }

  /** Returns the fields that a row of the job lacks, if any. It has those that it sets to null. */
  absentIn(row: object): Absence[] | undefined {
    let absent: Absence[] | undefined;
    let [searched, undeclared]: [unknown, readonly string[]] = [undefined, noNames];
    for (let field = 0; field < this.#fields.length; field += 1) {
      const { outer, key, declared } = this.#fields[field]!;
      const struct = structAt(row, outer);
      if (struct && ownField(struct, key) !== undefined) continue;
      absent ??= [];
      if (struct && Object.hasOwn(struct, key)) {
        absent.push([field, null]);
        continue;
      }
      if (struct !== searched) undeclared = Object.keys(struct ?? {}).filter((name) => !declared.has(name));
      searched = struct;
      const spelling = undeclared.find((name) => lettersOf(name) === lettersOf(key));
      absent.push(spelling === undefined ? [field] : [field, spelling]);
    }
    return absent;
  }

  /** Returns those of the fields that have a value in a stored row, or that a row of the job would set to null. */
  atRisk(fields: readonly number[], row: object, isStored: boolean): readonly number[] {
    return fields.filter((field) => {
      const { outer, key } = this.#fields[field]!;
      const struct = structAt(row, outer);
      return struct !== undefined && (!isStored || (ownField(struct, key) ?? null) !== null);
    });
  }
}

/** Returns the fields that two sets of rows both lack. `undefined` stands for no rows. */
export function absentInBoth(
  one: readonly Absence[] | undefined,
  other: readonly Absence[] | undefined,
): readonly Absence[] | undefined {
  if (one === undefined || other === undefined) return one ?? other;
  return one.flatMap((own) => {
    const same = other.find(([field]) => field === own[0]);
    if (same !== undefined && (same[1] === null || own[1] === null)) return [[own[0], null] as const];
    // The choice between spellings must not depend on the order of the rows.
    return same === undefined ? [] : [(same[1] ?? "") > (own[1] ?? "") ? same : own];
  });
}

function optionalIn(
  fields: readonly (readonly [string, ColumnSpec])[],
  outer: readonly string[],
): OptionalField[] {
  const declared = new Set(fields.map(([key]) => key));
  return fields.flatMap(([key, { isOptional, nested }]) => [
    ...(isOptional ? [{ outer, key, declared }] : []),
    ...(nested?.kind === "struct" ? optionalIn(nested.fields, [...outer, key]) : []),
  ]);
}

function structAt(row: object, keys: readonly string[]): object | undefined {
  let struct = row;
  for (const key of keys) {
    const inner = ownField(struct, key);
    if (!isFields(inner)) return undefined;
    struct = inner;
  }
  return struct;
}

const noNames: readonly string[] = [];
const knownLetters = new Map<string, string>();
/** Rows may use their data as names. */
const knownLettersMax = 10_000;

/** Returns a name without case and separators. */
function lettersOf(name: string): string {
  let letters = knownLetters.get(name);
  if (letters === undefined) {
    letters = name.toLowerCase().replaceAll(/(?<!^)[\s_-]/g, "");
    if (knownLetters.size < knownLettersMax) knownLetters.set(name, letters);
  }
  return letters;
}
