/** A tree of the shapes that decoded objects have had. A shape is a sequence of field names. */
import { generated, literalCode, setField } from "@fanfold/job";

/**
 * Limits on the tree of object shapes. Objects that are used as maps keep bringing new field names, which
 * must not fill the tree or slow down look-ups.
 */
const branchesMax = 8;
const shapesMax = 10_000;
const nameBytesMax = 200;
/** Code that builds objects of a shape is generated once this many objects have had that shape. */
const objectsToCompile = 64;

let shapes = 0;

class Shape {
  /** The encoded bytes of the shape's last field name. */
  readonly encoded: Uint8Array;
  readonly #parent: Shape | undefined;
  readonly #name: string;
  /** Whether this shape is stored in the tree of shapes. */
  readonly #isKept: boolean;
  readonly #branches: Shape[] = [];
  #objects = 0;
  #names: readonly string[] | undefined;
  #literal: ((values: readonly unknown[]) => object) | undefined;

  constructor(parent: Shape | undefined, name: string, encoded: Uint8Array | undefined) {
    this.#parent = parent;
    this.#name = name;
    this.#isKept = encoded !== undefined;
    this.encoded = encoded ?? noBytes;
  }

  /**
   * Returns the known shape that extends this one by the field name encoded at `start`; `undefined` if there
   * is none.
   */
  nextAt(bytes: Uint8Array, start: number, limit: number): Shape | undefined {
    const branches = this.#branches;
    for (let n = 0; n < branches.length; n++) {
      const { encoded } = branches[n]!;
      let same = 0;
      while (same < encoded.length && encoded[same] === bytes[start + same]) same++;
      if (same === encoded.length && start + same <= limit) return branches[n];
    }
    return undefined;
  }

  add(name: string, encoded: Uint8Array): Shape {
    if (!this.#isKept || encoded.length > nameBytesMax) return new Shape(this, name, undefined);
    if (++shapes > shapesMax) {
      shapes = 0;
      emptyShape.#branches.length = 0;
    }
    const shape = new Shape(this, name, new Uint8Array(encoded));
    if (this.#branches.unshift(shape) > (this === emptyShape ? 4 * branchesMax : branchesMax))
      this.#branches.pop();
    return shape;
  }

  make(values: readonly unknown[]): object {
    if (this.#literal !== undefined) return this.#literal(values);
    this.#names ??= this.#allNames();
    const names = this.#names;
    if (++this.#objects === objectsToCompile)
      this.#literal = generated(
        `return (values) => (${literalCode(names.map((name, n) => [name, `values[${n}]`]))});`,
      );
    const made: Record<string, unknown> = {};
    for (let n = 0; n < names.length; n++) setField(made, names[n]!, values[n]);
    return made;
  }

  #allNames(): readonly string[] {
    const names: string[] = [];
    for (let shape: Shape = this; shape.#parent !== undefined; shape = shape.#parent) names.push(shape.#name);
    return names.reverse();
  }
}

const noBytes = new Uint8Array(0);

export type { Shape };
export const emptyShape: Shape = new Shape(undefined, "", noBytes);
