/** Splits a column into the leaves that Parquet stores, with their definition and repetition levels (Melnik et al., Dremel, section 4). */
import type { ColumnBuffer } from "../columns/column-buffers.js";
import type { ColumnType } from "../columns/column-types.js";
import { bufferFor } from "../columns/output-column.js";

/** One leaf column. Each of its entries is a value, a null or an empty list. */
export interface Leaf {
  readonly path: string[];
  /** Holds only the values, without nulls and empty lists. */
  readonly buffer: ColumnBuffer;
  readonly entries: number;
  /** The definition level of each entry, which is how many of its optional parts are present. Undefined if every entry is a value. */
  readonly definitions: Int32Array | undefined;
  /** The definition level of a value. */
  readonly definitionMax: number;
  /**
   * The repetition level of each entry: the depth of the list that it continues, or 0 if it begins a row. Undefined
   * if the column has no lists.
   */
  readonly repetitions: Int32Array | undefined;
  readonly repetitionMax: number;
}

interface Place {
  readonly path: string[];
  /** The definition level of a null in this part of the column. */
  readonly definition: number;
  /** The number of lists that enclose this part of the column. */
  readonly depth: number;
}

interface OpenLeaf extends Place {
  readonly buffer: ColumnBuffer;
  readonly definitions: number[];
  readonly repetitions: number[];
}

interface Shredder {
  readonly leaves: readonly OpenLeaf[];
  add(value: unknown, repetition: number): void;
}

/** Returns the leaves in the order of `schemaOf`, where every part is optional. */
export function leavesOf(name: string, type: ColumnType, buffer: ColumnBuffer): readonly Leaf[] {
  if (type.kind !== "list" && type.kind !== "object") {
    const { rows, missing } = buffer;
    const definitions = missing.length === 0 ? undefined : new Int32Array(rows).fill(1);
    for (const row of missing) definitions![row] = 0;
    return [
      {
        path: [name],
        buffer,
        entries: rows,
        definitions,
        definitionMax: 1,
        repetitions: undefined,
        repetitionMax: 0,
      },
    ];
  }
  const shredder = shredderOf(type, { path: [name], definition: 0, depth: 0 });
  for (const value of buffer.toArray()) shredder.add(value, 0);
  return shredder.leaves.map((leaf) => ({
    path: leaf.path,
    buffer: leaf.buffer,
    entries: leaf.definitions.length,
    definitions: new Int32Array(leaf.definitions),
    definitionMax: leaf.definition + 1,
    repetitions: leaf.depth === 0 ? undefined : new Int32Array(leaf.repetitions),
    repetitionMax: leaf.depth,
  }));
}

function shredderOf(type: ColumnType, place: Place): Shredder {
  const { leaves, add } = presentShredderOf(type, place);
  return {
    leaves,
    add(value, repetition) {
      if (value === null || value === undefined) addEntry(leaves, place.definition, repetition);
      else add(value, repetition);
    },
  };
}

function presentShredderOf(type: ColumnType, place: Place): Shredder {
  const { path, definition, depth } = place;
  if (type.kind === "list") {
    const item = shredderOf(type.item, {
      path: [...path, "list", "element"],
      definition: definition + 2,
      depth: depth + 1,
    });
    const add = (list: readonly unknown[], repetition: number): void => {
      if (list.length === 0) addEntry(item.leaves, definition + 1, repetition);
      for (let i = 0; i < list.length; i++) item.add(list[i], i === 0 ? repetition : depth + 1);
    };
    return { leaves: item.leaves, add };
  }
  if (type.kind === "object") {
    const fields = [...type.fields].map(([name, inner]) => ({
      name,
      shredder: shredderOf(inner, { path: [...path, name], definition: definition + 1, depth }),
    }));
    const add = (object: Readonly<Record<string, unknown>>, repetition: number): void => {
      for (const { name, shredder } of fields) shredder.add(object[name], repetition);
    };
    return { leaves: fields.flatMap(({ shredder }) => shredder.leaves), add };
  }
  const buffer = bufferFor(type);
  const leaves = [{ ...place, buffer, definitions: [], repetitions: [] }];
  const add = (value: unknown, repetition: number): void => {
    addEntry(leaves, definition + 1, repetition);
    buffer.add(value);
  };
  return { leaves, add };
}

function addEntry(leaves: readonly OpenLeaf[], definition: number, repetition: number): void {
  for (const leaf of leaves) {
    leaf.definitions.push(definition);
    leaf.repetitions.push(repetition);
  }
}
