/** Reads typed arrays, `Buffer`s and `DataView`s without visiting their elements. */
import { type InspectOptions, inspect, types } from "node:util";
import { builtInName } from "./built-ins.js";

const typedArrayPrototype: Uint8Array = Object.getPrototypeOf(Uint8Array.prototype);

/** Returns the memory of a view through the built-in getters, which a subclass may have overridden. */
export function memoryOf(view: ArrayBufferView): Uint8Array {
  const getters = types.isDataView(view) ? DataView.prototype : typedArrayPrototype;
  return new Uint8Array(
    Reflect.get(getters, "buffer", view),
    Reflect.get(getters, "byteOffset", view),
    Reflect.get(getters, "byteLength", view),
  );
}

const withoutElements: InspectOptions = {
  showHidden: true,
  maxArrayLength: 0,
  depth: 0,
  customInspect: false,
};

/**
 * Returns true if a typed array is known to have no properties besides its elements, because it prints like a
 * new view of them. `Reflect.ownKeys` would make a string of each index, which takes a second per million.
 */
export function hasOnlyElements(array: ArrayBufferView): boolean {
  if (builtInName(Object.getPrototypeOf(array)) === undefined) return false;
  const bare = typedArrayPrototype.subarray.call(array);
  return inspect(array, withoutElements) === inspect(bare, withoutElements);
}
