/**
 * Reads the columns of a row group some rows at a time. The library's own reader decodes a whole row group at once, which takes gigabytes
 * for a million lists, and is slower for plain columns.
 */

import type { DecodedArray, SchemaTree } from "hyparquet";
import type { AsyncPages, ColumnDecoder, Levels, PageHeader } from "hyparquet/src/types.js";
import type { StoredCells } from "../columns/table-columns.js";
import { batchRows } from "../columns/table-rows.js";
import { withLeaves } from "./chosen-leaves.js";
import { type FlatPage, FlatPages } from "./flat-pages.js";
import { takeRooms } from "./page-rooms.js";
import type { ParquetFile, RowGroup } from "./parquet-file.js";
import type { ParquetLibrary } from "./parquet-library.js";
import { ChunkPages, type PageDecoder, readerOf } from "./parquet-pages.js";
import { isFlat, isVariant, parsersOf, variantParsers } from "./parquet-values.js";

export interface GroupColumn {
  readonly name: string;
  /** The number of rows that `take` can return now. If it is 0, await `load`. */
  readonly rows: number;
  /** The size of its pages in memory, stored and decompressed. */
  readonly heldBytes: number;
  load(): Promise<void>;
  /** Returns the values of the next `count` rows. */
  take(count: number): StoredCells | Promise<StoredCells>;
}

/**
 * Returns the columns with only these leaves, in file order, because seeking backwards would discard prefetched bytes.
 * @param readBytes how much of a column is read at a time
 */
export function groupColumnsOf(
  file: ParquetFile,
  group: RowGroup,
  wanted: ReadonlySet<string>,
  readBytes: number,
): GroupColumn[] {
  const { library, plainSchema: root, compressors } = file;
  const pagesOf = <P>(
    schemaPath: SchemaTree[],
    decoderOf: (decoder: ColumnDecoder) => PageDecoder<P>,
  ): ChunkPages<P> => {
    const { element, path: pathInSchema } = schemaPath.at(-1)!;
    const parsers = {
      ...library.DEFAULT_PARSERS,
      ...(schemaPath.some(isVariant) ? variantParsers : parsersOf()),
    };
    const { meta, ...span } = group.chunkOf(pathInSchema);
    const encoding = { type: meta.type, codec: meta.codec, compressors, utf8: false, parsers };
    return new ChunkPages(file, decoderOf({ pathInSchema, element, schemaPath, ...encoding }), {
      ...span,
      readBytes,
      entries: Number(meta.num_values),
      column: pathInSchema.join("."),
    });
  };
  const columnOf = (tree: SchemaTree): GroupColumn => {
    const { name } = tree.element;
    if (isFlat(tree)) {
      const own = file.rooms.getOrInsertComputed(name, () => takeRooms());
      return new FlatColumn(
        name,
        pagesOf([root, tree], (decoder) => new FlatPages(library, decoder, own)),
      );
    }
    const leaves = leafPaths([root, tree]).map(
      (path) =>
        new NestedLeaf(
          path,
          pagesOf(path, (decoder) => new NestedPages(library, decoder)),
        ),
    );
    const take = async (count: number): Promise<StoredCells> => {
      const parts = new Map<string, AsyncPages>();
      for (const leaf of leaves) parts.set(leaf.name, await leaf.take(count));
      return { values: library.assembleColumn(tree, parts, library.DEFAULT_PARSERS, 0, count) };
    };
    const column = {
      name,
      rows: 0,
      async load(): Promise<void> {
        for (const { pages } of leaves) await pages.begin();
        column.rows = batchRows;
      },
      take,
      get heldBytes() {
        return leaves.reduce((bytes, { pages }) => bytes + pages.heldBytes, 0);
      },
    };
    return column;
  };
  return (withLeaves(root, wanted)?.children ?? []).map(columnOf);
}

function leafPaths(path: SchemaTree[]): SchemaTree[][] {
  const { children } = path.at(-1)!;
  return children.length === 0 ? [path] : children.flatMap((child) => leafPaths([...path, child]));
}

function tooShort(): never {
  throw new Error("a column has fewer values than there are rows");
}

/** A column with one value in each row. */
class FlatColumn implements GroupColumn {
  readonly name: string;
  rows = 0;
  readonly #pages: ChunkPages<FlatPage>;
  #page: FlatPage | undefined;

  constructor(name: string, pages: ChunkPages<FlatPage>) {
    this.name = name;
    this.#pages = pages;
  }

  get heldBytes(): number {
    return this.#pages.heldBytes;
  }

  async load(): Promise<void> {
    this.#page = (await this.#pages.next()) ?? tooShort();
    this.rows = this.#page.rows;
  }

  take(count: number): StoredCells {
    const start = this.#page!.rows - this.rows;
    this.rows -= count;
    return this.#page!.take(start, start + count);
  }
}

interface Page {
  /** The number of values, nulls and empty lists together. */
  readonly entries: number;
  /** The non-null values. */
  readonly values: DecodedArray;
  /**
   * The definition level of each entry, which is how many of its optional parts are present. Empty if the column
   * has no optional parts.
   */
  readonly definitions: Levels;
  /**
   * The repetition level of each entry: the depth of the list that it continues, or 0 if it begins a row. Empty if
   * the column has no lists.
   */
  readonly repetitions: Levels;
}

const noLevels = new Uint8Array();
const noPage: Page = { entries: 0, values: [], definitions: noLevels, repetitions: noLevels };

class NestedPages implements PageDecoder<Page> {
  readonly #library: ParquetLibrary;
  readonly #decoder: ColumnDecoder;
  #dictionary: DecodedArray | undefined;

  constructor(library: ParquetLibrary, decoder: ColumnDecoder) {
    this.#library = library;
    this.#decoder = decoder;
  }

  dictionary(bytes: Uint8Array, header: PageHeader): void {
    const { data = [] } = this.#library.readPage(readerOf(bytes), header, this.#decoder, undefined, 0);
    this.#dictionary = this.#library.convert(data, this.#decoder);
  }

  page(bytes: Uint8Array, header: PageHeader): Page {
    const { decompressPage, readDataPage, readDataPageV2, convertWithDictionary } = this.#library;
    const decoder = this.#decoder;
    const { data_page_header: first, data_page_header_v2: second, uncompressed_page_size: length } = header;
    const data = (first ?? second)!;
    const { dataPage, definitionLevels, repetitionLevels } =
      first === undefined
        ? readDataPageV2(bytes, header, decoder)
        : readDataPage(decompressPage(bytes, length, decoder.codec, decoder.compressors), first, decoder);
    const values = convertWithDictionary(dataPage, this.#dictionary, data.encoding, decoder);
    return { entries: data.num_values, values, definitions: definitionLevels, repetitions: repetitionLevels };
  }
}

/** Reads one leaf of a column of lists, structs or maps. A row may continue in the next page. */
class NestedLeaf {
  readonly name: string;
  readonly pages: ChunkPages<Page>;
  /** The definition level of an entry that has a value. */
  readonly #defined: number;
  #page = noPage;
  #entry = 0;
  #value = 0;
  #rowsLeft = 0;

  constructor(path: SchemaTree[], pages: ChunkPages<Page>) {
    this.name = path.at(-1)!.path.join(".");
    this.pages = pages;
    this.#defined = path.slice(1).filter(({ element }) => element.repetition_type !== "REQUIRED").length;
  }

  /** Returns the values and levels of the next `count` rows. */
  async take(count: number): Promise<AsyncPages> {
    this.#rowsLeft = count;
    const parts = [this.#cut()];
    // The last row is complete only when another begins or the pages end.
    while (this.#entry === this.#page.entries) {
      const page = await this.pages.next();
      if (page === undefined) break;
      [this.#page, this.#entry, this.#value] = [page, 0, 0];
      parts.push(this.#cut());
    }
    if (this.#rowsLeft > 0) tooShort();
    return {
      skipped: 0,
      data: parts.map(({ values }) => values),
      definitionLevels: joined(parts.map(({ definitions }) => definitions)),
      repetitionLevels: joined(parts.map(({ repetitions }) => repetitions)),
    };
  }

  /** Takes the entries of the current page that belong to the requested rows. */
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
      definitions: definitions.subarray(start, this.#entry),
      repetitions: repetitions.subarray(start, this.#entry),
    };
  }
}

function joined(parts: readonly Levels[]): Levels {
  if (parts.length === 1) return parts[0]!;
  const length = parts.reduce((sum, part) => sum + part.length, 0);
  const all = parts.at(-1) instanceof Uint32Array ? new Uint32Array(length) : new Uint8Array(length);
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}
