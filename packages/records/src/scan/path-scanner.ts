/**
 * Reads JSON objects with only the values at some paths. A kernel validates each line and finds those values,
 * so the rest of the line is never made into strings or objects. It stops at any line that it cannot read.
 */
import type { FieldPath } from "@fanfold/job";
import { textAt, utf8Slice } from "../codec/native-text.js";
import type { Kernel } from "../kernel/kernel.js";

/** The most names in the tree of paths. Each takes a cell in every record, and slows the search of its siblings. */
const pathNamesMax = 256;
const recordsMax = 256;
/** The words of a node, and of a cell; see `assembly/json-paths.ts`. */
const cellWords = 4;
const [missing, text, number, object] = [0, 1, 2, 4];

interface Node {
  readonly name: string;
  readonly children: Node[];
  /** The position of its cell in a record, in words. */
  at: number;
}

export interface PathScan {
  readonly records: readonly Record<string, unknown>[];
  /** The address of each record's line. */
  readonly starts: readonly number[];
  readonly end: number;
  /** The size of the plain strings that were made. */
  readonly textBytes: number;
  /** Whether the scan stopped before a line that the kernel cannot read. */
  readonly needsFallback: boolean;
}

export class PathScanner {
  readonly #kernel: Kernel;
  readonly #root: Node = { name: "", children: [], at: 0 };
  readonly #rootAt: number;
  readonly #cellsAt: number;
  readonly #recordWords: number;

  constructor(kernel: Kernel, paths: readonly FieldPath[]) {
    if (!canScan(paths)) throw new Error(`no kernel can scan the paths ${JSON.stringify(paths)}`);
    this.#kernel = kernel;
    // A value that is wanted whole must be a leaf, even if another path leads into it.
    for (const leaf of paths.map((path) => path.reduce(childOf, this.#root))) leaf.children.length = 0;
    const nodes = inPreorder(this.#root);
    this.#recordWords = nodes.length * cellWords;
    this.#rootAt = kernel.allocate(4 * this.#recordWords);
    this.#cellsAt = kernel.allocate(4 * this.#recordWords * recordsMax);
    let nameAt = kernel.allocate(nodes.reduce((bytes, { name }) => bytes + Buffer.byteLength(name), 0));
    for (const [index, node] of nodes.entries()) {
      node.at = index * cellWords;
      const [at, length] = [this.#rootAt + 4 * node.at, kernel.bytes.write(node.name, nameAt)];
      kernel.words(at, 3).set([nameAt, length, at + 4 * cellWords * inPreorder(node).length]);
      nameAt += length;
    }
  }

  /**
   * Scans the whole lines between two addresses. A path that meets something other than an object ends there,
   * with the whole value.
   *
   * @param parse converts the text of a value that is neither a plain string nor a plain number
   */
  scan(from: number, to: number, parse: (json: string) => unknown): PathScan {
    const { calls, bytes } = this.#kernel;
    const count = calls.scanPaths(from, to, this.#rootAt, this.#cellsAt, recordsMax);
    const cells = this.#kernel.words(this.#cellsAt, count * this.#recordWords);
    const doubles = new Float64Array(cells.buffer, cells.byteOffset, cells.length / 2);
    let textBytes = 0;
    const objectAt = ({ children }: Node, record: number): Record<string, unknown> => {
      const made: Record<string, unknown> = {};
      for (const child of children) {
        const at = record + child.at;
        const kind = cells[at];
        if (kind === text) {
          made[child.name] = textAt(bytes, cells[at + 1]!, cells[at + 2]!);
          textBytes += cells[at + 2]! - cells[at + 1]!;
        } else if (kind === number) made[child.name] = doubles[at / 2 + 1];
        else if (kind === object) made[child.name] = objectAt(child, record);
        else if (kind !== missing) made[child.name] = parse(utf8Slice(bytes, cells[at + 1]!, cells[at + 2]!));
      }
      return made;
    };
    const [records, starts]: [Record<string, unknown>[], number[]] = [[], []];
    for (let record = 0; record < cells.length; record += this.#recordWords) {
      records.push(objectAt(this.#root, record));
      starts.push(cells[record + 1]!);
    }
    const end = calls.pathsStop() >>> 0;
    return { records, starts, end, textBytes, needsFallback: end < to && count < recordsMax };
  }
}

/** Returns whether a scanner can read these paths. Their names must survive UTF-8, and assigning them must make a field. */
export function canScan(paths: readonly FieldPath[]): boolean {
  const names = paths.flat();
  return (
    names.length <= pathNamesMax &&
    names.every((name) => !(name in Object.prototype) && Buffer.from(name).toString() === name)
  );
}

function childOf({ children }: Node, name: string): Node {
  if (!children.some((child) => child.name === name)) children.push({ name, children: [], at: 0 });
  return children.find((child) => child.name === name)!;
}

function inPreorder(node: Node): readonly Node[] {
  return [node, ...node.children.flatMap(inPreorder)];
}
