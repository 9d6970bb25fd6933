/** Describes the nested types that a file or table stores, for `fanfold schema`. */

export interface StoredPart {
  readonly name: string;
  /** The type as a job would declare it, or `struct` or `list`. It ends in `?` if the value may be missing. */
  readonly type: string;
  /** The fields of a struct, or the one element of a list. */
  readonly parts?: readonly StoredPart[];
}

/** Returns the type of a list, without a `?`. A list of scalars has a name of its own, such as `int32[]`. */
export function listOf<P extends StoredPart>(
  item: P,
): { readonly type: string; readonly parts?: readonly P[] } {
  return item.parts === undefined && !item.type.includes("[")
    ? { type: `${item.type}[]` }
    : { type: "list", parts: [item] };
}

/** Returns a part of a nested type. `any` cannot be declared there, and becomes `json`. */
export function storedPart(name: string, own: Omit<StoredPart, "name">, isOptional: boolean): StoredPart {
  return { name, ...own, type: `${own.type === "any" ? "json" : own.type}${isOptional ? "?" : ""}` };
}
