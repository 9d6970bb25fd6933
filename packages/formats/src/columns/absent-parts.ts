/** Finds the optional fields of structs that an input seems to lack, since their names are probably misspelt. */
import { type ColumnSpec, ownField } from "@fanfold/job";
import { ColumnNames } from "./column-names.js";
import type { StoredPart } from "./stored-parts.js";

export class AbsentParts {
  /** For each struct with optional fields: those that have not been seen, and the names that have. */
  readonly #open = new Map<ColumnSpec, { readonly absent: Set<string>; readonly names: Set<string> }>();

  constructor(fields: readonly ColumnSpec[]) {
    const specs = [...fields];
    for (const spec of specs) {
      if (spec.nested?.kind === "list") specs.push(spec.nested.item);
      const parts = partsOf(spec);
      specs.push(...parts.map(([, part]) => part));
      const absent = new Set(parts.flatMap(([key, part]) => (part.isOptional ? key : [])));
      if (absent.size > 0) this.#open.set(spec, { absent, names: new Set() });
    }
  }

  /** Whether some optional field has not been seen yet. */
  get isOpen(): boolean {
    return this.#open.size > 0;
  }

  seeValue(spec: ColumnSpec, value: unknown): void {
    if (typeof value !== "object" || value === null) return;
    if (spec.nested?.kind === "list")
      for (const each of Object.values(value)) this.seeValue(spec.nested.item, each);
    else this.#see(spec, Object.keys(value));
    for (const [key, part] of partsOf(spec)) this.seeValue(part, ownField(value, key));
  }

  seeType(spec: ColumnSpec, { parts = [] }: Pick<StoredPart, "parts"> = {}): void {
    if (spec.nested?.kind === "list") this.seeType(spec.nested.item, parts.at(-1));
    else
      this.#see(
        spec,
        parts.map(({ name }) => name),
      );
    for (const [key, part] of partsOf(spec))
      this.seeType(
        part,
        parts.find(({ name }) => name === key),
      );
  }

  /** Describes the absent fields of each struct that also has an undeclared one. */
  get problems(): readonly string[] {
    return [...this.#open].flatMap(([spec, { absent, names }]) => {
      if ([...names].every((name) => partsOf(spec).some(([key]) => key === name))) return [];
      const which = [...absent].map((key) => `"${key}"`).join(" or ");
      return `no field ${which} in "${spec.name}"; its fields are ${new ColumnNames([...names])}`;
    });
  }

  #see(spec: ColumnSpec, names: readonly string[]): void {
    const open = this.#open.get(spec);
    if (open === undefined) return;
    for (const name of names) {
      open.absent.delete(name);
      open.names.add(name);
    }
    if (open.absent.size === 0) this.#open.delete(spec);
  }
}

function partsOf({ nested }: ColumnSpec): readonly (readonly [string, ColumnSpec])[] {
  return nested?.kind === "struct" ? nested.fields : [];
}
