/**
 * Hashes a value with everything that it can reach: properties, prototypes, and the variables that its
 * functions capture. Two values with the same hash behave the same. If any reachable object has state that
 * cannot be read, there is no hash.
 *
 * Each object is read only once, so a hash describes the object as it was when it was first visited.
 */
import { createHash } from "node:crypto";
import { types } from "node:util";
import type { OuterNames } from "@fanfold/planner";
import { hasOnlyElements, memoryOf } from "./array-views.js";
import { withoutBroughtFolder } from "./brought-files.js";
import { builtInName, isObject } from "./built-ins.js";
import { namesOf } from "./function-names.js";
import { HiddenState, scopesIn } from "./hidden-state.js";
import { withoutTempFolder } from "./temp-folder.js";

interface Node {
  /**
   * The object's content as text, with a placeholder for each reference to another object. Those objects are
   * in `children`.
   */
  label: string;
  readonly children: (object | symbol)[];
  /** The children that are not top-level variables of Fanfold's own part of the bundle. */
  readonly usersChildren: (object | symbol)[];
  /** Set for a function: its source text, and the captured variables that it uses and assigns. */
  shared?: OuterNames & { readonly text: string };
  /**
   * Set for a `Buffer` that is only a part of its memory. The rest is not hashed, because Node keeps unrelated
   * or uninitialized data there.
   */
  isSlice?: boolean;
  /** The name of a built-in, or the globals that a function uses. */
  builtIns?: readonly string[];
}

/** Limits on the objects that are visited and on inspector calls. Beyond them, hashing would take seconds. */
const nodesMax = 500_000;
const inspectionsMax = 2_000;
/** A longer label is replaced by its hash, so that each stage need not hash it again. */
const labelCharsMax = 256;

/**
 * The built-in prototypes whose instances can be read completely. Objects that inherit from any other
 * built-in, such as a `Promise` or an `Intl.Collator`, have hidden state.
 */
const readablePrototype =
  /^(?:Object|Array|Function|Map|Set|WeakMap|WeakSet|Date|RegExp|URL|Buffer|\w*Array|ArrayBuffer|DataView|\w*Error|(?:Async)?Generator)\.prototype$/;

class Unreadable extends Error {}

export class ValueGraph {
  readonly #nodes = new Map<object | symbol, Node | undefined>();
  readonly #engineNames: ReadonlySet<string>;
  #hidden: HiddenState | undefined;
  #inspections = 0;

  /** @param engineNames the top-level variables of Fanfold's own part of the bundle */
  constructor(engineNames: ReadonlySet<string>) {
    this.#engineNames = engineNames;
  }

  /**
   * Records the current state of these values and everything that they reach. Later hashes use that state.
   */
  visit(roots: readonly unknown[]): void {
    this.#inspecting(() => {
      for (const root of roots) {
        const queue: (object | symbol)[] = isObject(root) ? [root] : [];
        const captured = new CapturedNames();
        for (const value of queue) {
          if (this.#nodes.has(value)) continue;
          const node = this.#nodeOf(value);
          if (node === undefined || captured.clashWith(node)) break;
          for (const child of node.children) queue.push(child);
        }
      }
    });
  }

  /**
   * Returns the SHA-256 of a value and everything that it reaches, in hex; `undefined` if some state cannot
   * be read reliably.
   *
   * @param which `usersChildren` leaves out Fanfold's own variables, some of which are scratch space
   */
  hash(root: object, which: "children" | "usersChildren" = "children"): string | undefined {
    return this.#inspecting(() => {
      const hash = createHash("sha256");
      // Number the objects, so that the hash reflects cycles and which references point to the same object.
      const numbers = new Map<object | symbol, number>([[root, 0]]);
      const functions: NonNullable<Node["shared"]>[] = [];
      const captured = new CapturedNames();
      let hasSlices = false;
      for (const value of numbers.keys()) {
        const node = this.#nodeOf(value);
        if (node === undefined || captured.clashWith(node)) return undefined;
        if (node.shared !== undefined) functions.push(node.shared);
        if (node.isSlice) hasSlices = true;
        const children = node[which].map((child) => numbers.getOrInsert(child, numbers.size));
        hash.update(`${node.label.length} ${node.label} ${children.join()}\n`);
      }
      if (hasSlices && functions.some(({ text }) => /\bbuffer\b/.test(text))) return undefined;
      return lacksClass(functions) ? undefined : hash.digest("hex");
    });
  }

  /**
   * Returns the names of the built-ins and globals that a value can reach, other than through Fanfold's own
   * variables; `undefined` if some state cannot be read.
   */
  builtInsOf(root: object): ReadonlySet<string> | undefined {
    return this.#inspecting(() => {
      const [reached, names] = [new Set<object | symbol>([root]), new Set<string>()];
      for (const value of reached) {
        const node = this.#nodeOf(value);
        if (node === undefined) return undefined;
        for (const name of node.builtIns ?? []) names.add(name);
        for (const child of node.usersChildren) reached.add(child);
      }
      return names;
    });
  }

  #inspecting<T>(action: () => T): T {
    try {
      return action();
    } finally {
      this.#hidden?.close();
      this.#hidden = undefined;
      this.#inspections = 0;
    }
  }

  #nodeOf(value: object | symbol): Node | undefined {
    if (this.#nodes.has(value) || this.#nodes.size >= nodesMax) return this.#nodes.get(value);
    let node: Node | undefined = { label: "", children: [], usersChildren: [] };
    try {
      this.#read(value, node);
      if (node.label.length > labelCharsMax) node.label = digestOf(node.label);
    } catch {
      node = undefined;
    }
    this.#nodes.set(value, node);
    return node;
  }

  /**
   * Records a value's content and references in `node`. @throws if the value has state that cannot be read
   */
  #read(value: object | symbol, node: Node): void {
    const name = typeof value === "symbol" ? `${Symbol.keyFor(value)} ${String(value)}` : builtInName(value);
    if (typeof value === "symbol" || name !== undefined) {
      add(node, "named", name);
      if (typeof value !== "symbol") node.builtIns = [name!];
      return;
    }
    if (types.isProxy(value) || types.isGeneratorObject(value) || types.isExternal(value))
      throw new Unreadable();
    add(node, typeof value, Object.getPrototypeOf(value), Object.isExtensible(value));
    if (typeof value === "function") this.#readFunction(value, node);
    else this.#readBuiltIn(value, node);
    if (mayHavePrivateFields(value))
      for (const [slot, held] of this.#inspector().of(value)) if (slot.startsWith("#")) add(node, slot, held);
    for (const key of this.#keysOf(value)) {
      const {
        value: held,
        get,
        set,
        writable,
        enumerable,
        configurable,
      } = Object.getOwnPropertyDescriptor(value, key)!;
      if (writable && enumerable && configurable) add(node, key, held);
      else add(node, key, held, get, set, writable, enumerable, configurable);
    }
  }

  /**
   * Adds the internal content of a built-in object, such as a `Map` or a `Date`, to `node`. It bypasses the
   * object's own methods and getters, because a subclass may override them.
   */
  #readBuiltIn(value: object, node: Node): void {
    checkPrototypes(value);
    if (types.isMap(value)) Map.prototype.forEach.call(value, (held, key) => add(node, key, held));
    else if (types.isSet(value)) Set.prototype.forEach.call(value, (held) => add(node, held));
    else if (types.isDate(value)) add(node, Date.prototype.getTime.call(value));
    else if (types.isRegExp(value)) add(node, String(new RegExp(value)));
    else if (types.isArrayBuffer(value)) add(node, digestOf(new Uint8Array(value)));
    else if (types.isWeakMap(value) || types.isWeakSet(value)) {
      const entries = new Map(this.#inspector().of(value)).get("[[Entries]]") as ArrayLike<unknown>;
      if (entries.length > 0) throw new Unreadable();
    } else if (value instanceof URL) add(node, Reflect.get(URL.prototype, "href", value));
    else if (ArrayBuffer.isView(value)) {
      const memory = memoryOf(value);
      node.isSlice = Buffer.isBuffer(value) && memory.length < memory.buffer.byteLength;
      if (node.isSlice) add(node, digestOf(memory));
      else add(node, memory.buffer, memory.byteOffset, memory.length);
    }
  }

  /** Returns an object's own keys, except the indexes of a typed array, whose bytes are hashed instead. */
  #keysOf(value: object): readonly (string | symbol)[] {
    if (!types.isTypedArray(value)) return Reflect.ownKeys(value);
    return hasOnlyElements(value) ? [] : this.#inspector().nonIndexKeysOf(value);
  }

  #readFunction(value: object, node: Node): void {
    const text = Function.prototype.toString.call(value);
    if (/\{\s*\[native code\]\s*\}$/.test(text)) {
      const slots = new Map(this.#inspector().of(value));
      if (!slots.has("[[TargetFunction]]")) throw new Unreadable();
      const given = Array.from(slots.get("[[BoundArgs]]") as ArrayLike<unknown>);
      add(node, "bound", slots.get("[[TargetFunction]]"), slots.get("[[BoundThis]]"), ...given);
      return;
    }
    const names = namesOf(text);
    const isRequire = Object.hasOwn(value, "resolve") && Object.hasOwn(value, "cache");
    if (names === undefined || isRequire) throw new Unreadable();
    add(node, text);
    node.shared = { ...names, text };
    if (names.used.length === 0) return;
    const scopes = scopesIn(this.#inspector().of(value)).filter(
      ({ description }) => description !== "Global",
    );
    const used: string[] = [];
    node.builtIns = names.used.filter((name) => !scopes.some(({ object }) => Object.hasOwn(object, name)));
    for (const name of names.used) {
      const depth = scopes.findIndex(({ object }) => Object.hasOwn(object, name));
      // Skip globals: each is either built in, or hashed with the user's changes to the built-ins.
      if (depth < 0) continue;
      const { description, object } = scopes[depth]!;
      const isTop = description === "Module";
      if (!isTop) used.push(name);
      if (!isTop || !this.#engineNames.has(name)) add(node, name, isTop || depth, object[name]);
      else {
        add(node, name);
        // Wrap a primitive in an array, because only objects can be children. In the label, it could not be
        // left out of the hash of the user's values.
        node.children.push(isObject(object[name]) ? object[name] : [object[name]]);
      }
    }
    node.shared = { ...names, text, used, assigned: names.assigned.filter((name) => used.includes(name)) };
  }

  #inspector(): HiddenState {
    this.#inspections += 1;
    if (this.#inspections > inspectionsMax) throw new Unreadable();
    this.#hidden ??= HiddenState.open();
    if (this.#hidden !== undefined) return this.#hidden;
    this.#inspections = inspectionsMax;
    throw new Unreadable();
  }
}

function add(node: Node, ...values: readonly unknown[]): void {
  for (const value of values) {
    if (isObject(value) || typeof value === "symbol") {
      node.label += "@,";
      node.children.push(value);
      node.usersChildren.push(value);
    } else if (typeof value === "string")
      node.label += `${JSON.stringify(withoutTempFolder(withoutBroughtFolder(value)))},`;
    else
      node.label += `${Object.is(value, -0) ? "-0" : String(value)}${typeof value === "bigint" ? "n" : ""},`;
  }
  node.label += ";";
}

function checkPrototypes(value: object): void {
  for (let at: object | null = Object.getPrototypeOf(value); at !== null; at = Object.getPrototypeOf(at)) {
    const name = at === URL.prototype ? "URL.prototype" : builtInName(at);
    if (name === undefined) continue;
    if (readablePrototype.test(name)) return;
    throw new Unreadable();
  }
}

function mayHavePrivateFields(value: object): boolean {
  const declaresSome = (made: unknown): boolean =>
    typeof made === "function" && /^class\b.*#/s.test(Function.prototype.toString.call(made));
  if (typeof value === "function") return declaresSome(value);
  for (let at: object | null = Object.getPrototypeOf(value); at !== null; at = Object.getPrototypeOf(at)) {
    if (builtInName(at) !== undefined) return false;
    const made: unknown = Object.getOwnPropertyDescriptor(at, "constructor")?.value;
    if (made === undefined || declaresSome(made)) return true;
  }
  return false;
}

/**
 * Notices if one function assigns a captured variable whose name another function uses. Such functions cannot be
 * hashed, because the inspector does not show whether they share one variable or have two equal ones. A walk ends
 * there, which spares it most of a large package.
 */
class CapturedNames {
  readonly #uses = new Map<string, { readonly text: string; isShared: boolean; isAssigned: boolean }>();

  /** Adds a node, and returns whether it may share a variable with an earlier one. */
  clashWith({ shared }: Node): boolean {
    return (shared?.used ?? []).some((name) => {
      const { text, assigned } = shared!;
      const use = this.#uses.getOrInsert(name, { text, isShared: false, isAssigned: false });
      use.isShared ||= use.text !== text;
      use.isAssigned ||= assigned.includes(name);
      return use.isShared && use.isAssigned;
    });
  }
}

/**
 * Returns whether a method uses `super` although its class is not among the functions. Such a method cannot
 * be hashed, because the inspector shows what `super` refers to only through the class.
 */
function lacksClass(functions: readonly NonNullable<Node["shared"]>[]): boolean {
  const classes = functions.filter(({ text }) => /^class\b/.test(text));
  return functions.some(
    ({ usesSuper, text }) => usesSuper && !classes.some((each) => each.text.includes(text)),
  );
}

export function digestOf(...parts: readonly (string | Uint8Array)[]): string {
  const hash = createHash("sha256");
  for (const part of parts) hash.update(`${part.length} `).update(part);
  return hash.digest("hex");
}
