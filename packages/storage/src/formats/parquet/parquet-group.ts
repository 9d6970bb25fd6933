/**
 * Reads the columns of a row group some rows at a time. The library's own reader decodes a whole row group at once, which takes gigabytes
 * for a million lists, and is slower for plain columns.
 */
import type { DecodedArray, SchemaTree } from "hyparquet";
import type { ParquetFile, RowGroup } from "./parquet-file.js";
import type { ParquetLibrary } from "./parquet-library.js";
import { ChunkPages, type Page } from "./parquet-pages.js";
import { isVariant, parsersOf } from "./parquet-values.js";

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
  const pagesOf = (schemaPath: SchemaTree[]): ChunkPages => {
    const { element, path: pathInSchema } = schemaPath.at(-1)!;
    const parsers = { ...library.DEFAULT_PARSERS, ...(schemaPath.some(isVariant) ? {} : parsersOf()) };
    const { meta, ...span } = group.chunkOf(pathInSchema);
    const encoding = { type: meta.type, codec: meta.codec, compressors, utf8: false, parsers };
    return new ChunkPages(
      file,
      { pathInSchema, element, schemaPath, ...encoding },
      { ...span, readBytes, entries: Number(meta.num_values) },
    );
  };
  const columnOf = (tree: SchemaTree): GroupColumn => {
    const { name, repetition_type: repetition } = tree.element;
    if (tree.children.length === 0 && repetition !== "REPEATED")
      return new FlatColumn(name, pagesOf([root, tree]));
    const leaves = leafPaths([root, tree]).map((path) => new NestedLeaf(library, path, pagesOf(path)));
    const take = async (count: number): Promise<DecodedArray> => {
      const parts = new Map<string, DecodedArray>();
      for (const leaf of leaves) parts.set(leaf.name, await leaf.take(count));
      library.assembleNested(parts, tree, library.DEFAULT_PARSERS);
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
  #rowsLeft = 0;

  constructor(library: ParquetLibrary, path: SchemaTree[], pages: ChunkPages) {
    this.name = path.at(-1)!.path.join(".");
    this.#library = library;
    // The library reads an empty repeated value as null, and an empty repeated group rightly as an empty list.
    const leaf = path.at(-1)!;
    const element = { ...leaf.element, repetition_type: "REQUIRED" } as const;
    this.#path = leaf.element.repetition_type === "REPEATED" ? [...path, { ...leaf, element }] : path;
    this.#pages = pages;
    this.#defined = path.slice(1).filter(({ element }) => element.repetition_type !== "REQUIRED").length;
  }

  async take(count: number): Promise<DecodedArray> {
    this.#rowsLeft = count;
    const parts = [this.#cut()];
    // The last row is whole only when another begins, or the pages end.
    while (this.#entry === this.#page.entries) {
      const page = await this.#pages.next();
      if (page === undefined) break;
      [this.#page, this.#entry, this.#value] = [page, 0, 0];
      parts.push(this.#cut());
    }
    if (this.#rowsLeft > 0) tooShort();
    // In one call, because the library does not continue a row rightly in every layout of lists.
    const { definitions, repetitions, values } = parts.length === 1 ? parts[0]! : this.#joined(parts);
    return this.#library.assembleLists([], definitions, repetitions, values, this.#path);
  }

  /** Takes the entries of the present page that belong to the rows that are wanted. */
  #cut(): Page {
    const { entries, values, definitions, repetitions } = this.#page;
    const [start, firstValue] = [this.#entry, this.#value];
    for (; this.#entry < entries; this.#entry += 1) {
      if (repetitions.length === 0 || repetitions[this.#entry] === 0) {
        if (this.#rowsLeft === 0) break;
        this.#rowsLeft -= 1;
      }
      if (definitions.length === 0 || definitions[this.#entry] === this.#defined) this.#value += 1;
    }
    return {
      entries: this.#entry - start,
      values: values.slice(firstValue, this.#value),
      definitions: definitions.slice(start, this.#entry),
      repetitions: repetitions.slice(start, this.#entry),
    };
  }

  #joined(parts: readonly Page[]): Omit<Page, "entries"> {
    const allDefined = (entries: number): number[] => new Array<number>(entries).fill(this.#defined);
    // Several times as fast as `flatMap`.
    const all = <T>(of: (part: Page) => T[]): T[] => ([] as T[]).concat(...parts.map(of));
    return {
      values: all(({ values }) => (Array.isArray(values) ? values : Array.from<unknown>(values))),
      definitions: all(({ entries, definitions }) =>
        definitions.length > 0 ? definitions : allDefined(entries),
      ),
      repetitions: all(({ repetitions }) => repetitions),
    };
  }
}
