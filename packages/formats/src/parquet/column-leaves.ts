/** Splits a column into the leaves that Parquet stores, with their definition and repetition levels (Melnik et al., Dremel, section 4). */
import type { ColumnBuffer } from "../columns/column-buffers.js";
import { ListBuffer, NestedBuffer, StructBuffer } from "../columns/nested-buffers.js";

/** One leaf column. Each of its entries is a value, a null or an empty list. */
export interface Leaf {
  readonly path: string[];
  /** Holds only the values, without nulls and empty lists. */
  readonly buffer: ColumnBuffer;
  readonly entries: number;
  /** The definition level of each entry, which is how many of its optional parts are present. Undefined if every entry is a value. */
  readonly definitions: Uint16Array | undefined;
  /** The definition level of a value. */
  readonly definitionMax: number;
  /**
   * The repetition level of each entry: the depth of the list that it continues, or 0 if it begins a row. Undefined
   * if the column has no lists.
   */
  readonly repetitions: Uint16Array | undefined;
  readonly repetitionMax: number;
}

interface Place {
  readonly path: string[];
  /** The definition level of a null in this part of the column. */
  readonly definition: number;
  /** The number of lists that enclose this part of the column. */
  readonly depth: number;
}

/** The levels of a part's entries. */
interface Levels {
  readonly definitions: Uint16Array;
  readonly repetitions: Uint16Array | undefined;
}

/** Returns the leaves in the order of `schemaOf`, where every part is optional. */
export function leavesOf(name: string, buffer: ColumnBuffer): readonly Leaf[] {
  const [path, { rows }] = [[name], buffer];
  if (buffer instanceof NestedBuffer || buffer.missing.length > 0)
    return leavesIn(
      buffer,
      { path, definition: 0, depth: 0 },
      { definitions: new Uint16Array(rows), repetitions: undefined },
    );
  const levels = { definitions: undefined, definitionMax: 1, repetitions: undefined, repetitionMax: 0 };
  return [{ path, buffer, entries: rows, ...levels }];
}

/** @param outer the levels of the part's parent, which become its own. Each entry with the level of `place` has a row in the buffer. */
function leavesIn(buffer: ColumnBuffer, { path, definition, depth }: Place, outer: Levels): readonly Leaf[] {
  const [{ definitions, repetitions }, { missing }] = [outer, buffer];
  if (buffer.count === definitions.length) definitions.fill(definition + 1);
  else
    for (let entry = 0, row = 0, gaps = 0; entry < definitions.length; entry++) {
      if (definitions[entry] !== definition) continue;
      if (gaps < missing.length && missing[gaps] === row) gaps += 1;
      else definitions[entry] = definition + 1;
      row += 1;
    }
  const own = { definitions, repetitions };
  if (buffer instanceof StructBuffer)
    return [...buffer.fields].flatMap(([name, part]) =>
      leavesIn(
        part.padTo(buffer.count),
        { path: [...path, name], definition: definition + 1, depth },
        copyOf(own),
      ),
    );
  if (!(buffer instanceof ListBuffer))
    return [
      {
        path,
        buffer,
        entries: definitions.length,
        ...own,
        definitionMax: definition + 1,
        repetitionMax: depth,
      },
    ];
  const place = { path: [...path, "list", "element"], definition: definition + 2, depth: depth + 1 };
  const levels = levelsOfItems(buffer, place, own);
  if (!buffer.isMap) return leavesIn(buffer.items, place, levels);
  // The entries of a map and their keys are never null, so they add no level.
  const { fields, count } = buffer.items as StructBuffer;
  const [keys, values] = [fields.get("key")!.padTo(count), fields.get("value")!.padTo(count)];
  const limits = { definitionMax: place.definition, repetitionMax: place.depth };
  return [
    {
      path: [...path, "key_value", "key"],
      buffer: keys,
      entries: levels.definitions.length,
      ...levels,
      ...limits,
    },
    ...leavesIn(values, { ...place, path: [...path, "key_value", "value"] }, copyOf(levels)),
  ];
}

function copyOf({ definitions, repetitions }: Levels): Levels {
  return { definitions: definitions.slice(), repetitions };
}

/** Replaces the entry of each list that is not empty with one per item. */
function levelsOfItems({ ends, items }: ListBuffer, { definition, depth }: Place, lists: Levels): Levels {
  const most = lists.definitions.length + items.rows;
  const [definitions, repetitions] = [
    new Uint16Array(most).fill(definition),
    new Uint16Array(most).fill(depth),
  ];
  let count = 0;
  for (let entry = 0, list = 0, item = 0; entry < lists.definitions.length; entry++) {
    const end = lists.definitions[entry] === definition - 1 ? ends[list++]! : item;
    repetitions[count] = lists.repetitions?.[entry] ?? 0;
    if (end === item) definitions[count] = lists.definitions[entry]!;
    count += Math.max(1, end - item);
    item = end;
  }
  return { definitions: definitions.subarray(0, count), repetitions: repetitions.subarray(0, count) };
}
