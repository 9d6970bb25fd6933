/**
 * Reads the columns of a row group some rows at a time. The library's own reader decodes a whole row group at once, which takes gigabytes
 * for a million lists, and is slower for plain columns.
 */
import type { DecodedArray, SchemaTree } from "hyparquet";
import type { ParquetFile, RowGroup } from "./parquet-file.js";
import type { ParquetLibrary } from "./parquet-library.js";
import { ChunkPages, type Page } from "./parquet-pages.js";
import { parsersOf } from "./parquet-values.js";

/** Row groups up to this size are read in the file's order and held as stored, so that an object store can prefetch them. */
const groupBytesMax = 256 * 1024 * 1024;
/** How much of each column of a larger group is read at a time. */
const windowBytes = 4 * 1024 * 1024;

export interface GroupColumn {
  readonly name: string;
  /** Returns the values of the next `count` rows. */
  take(count: number): Promise<ArrayLike<unknown>>;
}

/** Returns the named columns in the file's order: going back would discard prefetched bytes. */
export function groupColumnsOf(
  file: ParquetFile,
  group: RowGroup,
  names: ReadonlySet<string>,
): GroupColumn[] {
  const { library, plainSchema: root, compressors } = file;
  const readBytes = group.bytesOf(names) <= groupBytesMax ? Number.POSITIVE_INFINITY : windowBytes;
  const newParsers = (): typeof library.DEFAULT_PARSERS => ({ ...library.DEFAULT_PARSERS, ...parsersOf() });
  const pagesOf = (schemaPath: SchemaTree[]): ChunkPages => {
    const { element, path: pathInSchema } = schemaPath.at(-1)!;
    const { meta, ...span } = group.chunkOf(pathInSchema);
    const encoding = { type: meta.type, codec: meta.codec, compressors, utf8: false, parsers: newParsers() };
    return new ChunkPages(file, { pathInSchema, element, schemaPath, ...encoding }, { ...span, readBytes });
  };
  const columnOf = (tree: SchemaTree): GroupColumn => {
    const { name, repetition_type: repetition } = tree.element;
    if (tree.children.length === 0 && repetition !== "REPEATED")
      return new FlatColumn(name, pagesOf([root, tree]));
    const leaves = leafPaths([root, tree]).map((path) => new NestedLeaf(library, path, pagesOf(path)));
    const parsers = newParsers();
    const take = async (count: number): Promise<DecodedArray> => {
      const parts = new Map<string, DecodedArray>();
      for (const leaf of leaves) parts.set(leaf.name, await leaf.take(count));
      library.assembleNested(parts, tree, parsers);
      return parts.get(name)!;
    };
    return { name, take };
  };
  return root.children.filter(({ element }) => names.has(element.name)).map(columnOf);
}

function leafPaths(path: SchemaTree[]): SchemaTree[][] {
  const { children } = path.at(-1)!;
  return children.length === 0 ? [path] : children.flatMap((child) => leafPaths([...path, child]));
}

const noPage: Page = { entries: 0, values: [], definitions: [], repetitions: [] };

function tooShort(): never {
  throw new Error("a column has fewer values than there are rows");
}

/** A column with one value in each row. */
class FlatColumn implements GroupColumn {
  readonly name: string;
  readonly #pages: ChunkPages;
  #page = noPage;
  #entry = 0;
  #value = 0;

  constructor(name: string, pages: ChunkPages) {
    this.name = name;
    this.#pages = pages;
  }

  async take(count: number): Promise<unknown[]> {
    const taken: unknown[] = [];
    while (taken.length < count) {
      if (this.#entry === this.#page.entries)
        [this.#page, this.#entry, this.#value] = [(await this.#pages.next()) ?? tooShort(), 0, 0];
      this.#append(taken, Math.min(this.#page.entries, this.#entry + count - taken.length));
    }
    return taken;
  }

  #append(taken: unknown[], end: number): void {
    const { definitions, values } = this.#page;
    const hasNulls = definitions.length > 0;
    for (let entry = this.#entry; entry < end; entry += 1) {
      if (hasNulls && definitions[entry] === 0) taken.push(null);
      else {
        taken.push(values[this.#value]);
        this.#value += 1;
      }
    }
    this.#entry = end;
  }
}

/** The values at one place in a column of lists, structs or maps. A row may go on in the next page. */
class NestedLeaf {
  readonly name: string;
  readonly #library: ParquetLibrary;
  readonly #path: SchemaTree[];
  readonly #pages: ChunkPages;
  /** The definition level of an entry that has a value. */
  readonly #defined: number;
  #page = noPage;
  #entry = 0;
  #value = 0;

  constructor(library: ParquetLibrary, path: SchemaTree[], pages: ChunkPages) {
    this.name = path.at(-1)!.path.join(".");
    this.#library = library;
    this.#path = path;
    this.#pages = pages;
    this.#defined = path.slice(1).filter(({ element }) => element.repetition_type !== "REQUIRED").length;
  }

  async take(count: number): Promise<unknown[]> {
    const rows: unknown[] = [];
    // The last row is whole only when another begins, or the pages end.
    for (this.#append(rows, count); this.#entry === this.#page.entries; this.#append(rows, count)) {
      const page = await this.#pages.next();
      if (page === undefined) break;
      [this.#page, this.#entry, this.#value] = [page, 0, 0];
    }
    return rows.length === count ? rows : tooShort();
  }

  #append(rows: unknown[], count: number): void {
    const { entries, values, definitions, repetitions } = this.#page;
    const [start, firstValue] = [this.#entry, this.#value];
    let [end, endValue, left] = [start, firstValue, count - rows.length];
    for (; end < entries; end += 1) {
      if (repetitions.length === 0 || repetitions[end] === 0) left -= 1;
      if (left < 0) break;
      if (definitions.length === 0 || definitions[end] === this.#defined) endValue += 1;
    }
    if (end === start) return;
    [this.#entry, this.#value] = [end, endValue];
    const levels = [definitions.slice(start, end), repetitions.slice(start, end)] as const;
    const made = this.#library.assembleLists(rows, ...levels, values.slice(firstValue, endValue), this.#path);
    // Values without any optional part come back as they are.
    if (made !== rows) for (const value of made) rows.push(value);
  }
}
