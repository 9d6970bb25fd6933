/** Looks up column types, seeing through domains at any depth. */
import type { Client } from "pg";

export interface ResolvedType {
  /** Object identifier of the base type. */
  readonly id: number;
  /** The base type as SQL calls it, with `[]` for each level of arrays. */
  readonly name: string;
  /** The length, precision or scale that a domain gives it (`typtypmod`); -1 for none. */
  readonly modifier: number;
  /** Separates the elements of an array: a comma for most types, a semicolon for `box`. */
  readonly delimiter: string;
  readonly element?: ResolvedType;
}

interface TypeRow {
  readonly id: number;
  readonly name: string;
  readonly base: number;
  readonly element: number | null;
  readonly modifier: number;
  readonly delimiter: string;
}

/** Returns a function that resolves each of `ids`. */
export async function typeCatalog(
  client: Client,
  ids: readonly number[],
): Promise<(id: number) => ResolvedType> {
  // Do not treat `int2vector` as an array: it has elements too, but a different text format.
  const { rows } = await client.query<TypeRow>(
    `WITH RECURSIVE used (id) AS (
       SELECT unnest($1::oid[]) UNION SELECT unnest(ARRAY[typbasetype, typelem]) FROM pg_type JOIN used ON oid = id)
     SELECT t.oid AS id, format_type(t.oid, NULL) AS name, t.typbasetype AS base, e.oid AS element, t.typtypmod AS modifier,
       t.typdelim AS delimiter
     FROM pg_type t LEFT JOIN pg_type e ON e.oid = t.typelem AND e.typarray = t.oid WHERE t.oid = ANY (ARRAY(TABLE used))`,
    [ids],
  );
  const types = new Map(rows.map((row) => [row.id, row]));
  const resolve = (id: number): ResolvedType => {
    const { name, base, element, modifier, delimiter } = types.get(id)!;
    if (base !== 0) return modifier < 0 ? resolve(base) : { ...resolve(base), modifier };
    if (element === null) return { id, name, modifier, delimiter };
    const inner = resolve(element);
    return { ...inner, id, name: `${inner.name}[]`, element: inner };
  };
  return resolve;
}
