/**
 * Hashes what decides the answers of an async step: its functions, the user's functions that they reach, and the values that those read.
 *
 * A difference stops a run, so unlike `value-graph.ts` it leaves out all that may differ between two sound runs: the names that a
 * bundler gives, members that are not read, counters and other state, secrets, and the insides of packages, such as a client.
 */
import { createHash } from "node:crypto";
import { types } from "node:util";
import type { Fingerprint } from "@fanfold/dataflow";
import { type OuterPath, type OuterUses, outerUsesOf } from "@fanfold/planner";
import { withoutBroughtFolder } from "../tracking/brought-files.js";
import { HiddenState, type Scope, scopesIn } from "../tracking/hidden-state.js";
import { withoutTempFolder } from "../tracking/temp-folder.js";
import { UsersCode } from "../tracking/users-code.js";

interface Inspected {
  readonly text: string;
  readonly uses: OuterUses | undefined;
  readonly scopes: readonly Scope[];
}

/** Hashing more values would delay every task. */
const valuesMax = 200_000;
const secretVariable = /(?:KEY|KEY_ID|TOKEN|SECRET|PASSWORD|CREDENTIALS)$/i;
const secretMember = /(?:api.?key|secret|password|(?:access|auth|api|bearer).?token|authorization)$/i;
/** A wrapper such as `promisify` has few variables, unlike the module of a package. */
const wrapperVariablesMax = 16;
/** A shorter value, such as `1` or `true`, may be part of any text. */
const secretCharsLeast = 8;

/** Returns `undefined` in a runtime that does not show captured variables. */
export function stepFingerprint(functions: readonly unknown[]): Fingerprint | undefined {
  const hidden = HiddenState.open();
  if (hidden === undefined) return undefined;
  try {
    const walk = new Walk(hidden, functions);
    // A function that is reached late may change a value that was read early, so the first walk only finds such facts.
    walk.run();
    return walk.run();
  } finally {
    hidden.close();
  }
}

class Walk {
  readonly #hidden: HiddenState;
  readonly #users: UsersCode;
  readonly #roots: readonly unknown[];
  readonly #inspected = new Map<object, Inspected>();
  readonly #secrets = Object.entries(process.env).flatMap(([name, value = ""]) =>
    secretVariable.test(name) && value.length >= secretCharsLeast ? value : [],
  );
  /** The state that the functions change: variables, members of `this`, and members by their object. */
  readonly #state = {
    variables: new Set<string>(),
    fields: new Set<string>(),
    members: new Map<unknown, Set<string>>(),
  };
  #hash = createHash("sha256");
  #numbers = new Map<object, number>();
  #names = new Set<string>();
  #values = 0;
  /** Set if a function reads environment variables by names that it is given. */
  #readsAnyVariable = false;

  constructor(hidden: HiddenState, roots: readonly unknown[]) {
    this.#hidden = hidden;
    this.#users = new UsersCode(hidden);
    this.#roots = roots;
  }

  run(): Fingerprint {
    [this.#hash, this.#numbers, this.#names] = [createHash("sha256"), new Map(), new Set()];
    this.#values = 0;
    for (const root of this.#roots) this.#add(root);
    // The loop also visits the objects that it finds.
    for (const object of this.#numbers.keys())
      if (typeof object === "function") this.#readFunction(object);
      else this.#readObject(object);
    return { digest: this.#hash.digest("hex").slice(0, 8), names: [...this.#names] };
  }

  #add(value: unknown): void {
    if (++this.#values > valuesMax) return;
    if (Object(value) !== value) {
      const text = this.#secrets.reduce((rest, secret) => rest.replaceAll(secret, "\0"), String(value));
      this.#hash.update(`${typeof value} ${JSON.stringify(withoutTempFolder(withoutBroughtFolder(text)))},`);
      return;
    }
    this.#hash.update(`@${this.#numbers.getOrInsert(value as object, this.#numbers.size)},`);
  }

  #readFunction(f: object): void {
    if (types.isProxy(f)) return;
    if (isNative(f)) {
      const slots = new Map(this.#hidden.of(f));
      const given = Array.from((slots.get("[[BoundArgs]]") ?? []) as ArrayLike<unknown>);
      for (const part of [slots.get("[[TargetFunction]]"), slots.get("[[BoundThis]]"), ...given])
        this.#add(part);
    } else if (this.#roots.includes(f) || this.#users.has(f)) this.#readOwnFunction(f);
    else {
      const [scope] = scopesIn(this.#hidden.of(f));
      const held = scope?.description.startsWith("Closure") ? Object.values(scope.object) : [];
      for (const value of held.length > wrapperVariablesMax ? [] : held)
        if (typeof value === "function" && this.#users.has(value)) this.#add(value);
    }
  }

  #readOwnFunction(f: object): void {
    const { text, uses, scopes } = this.#inspect(f);
    const scopeOf = (name: string): Scope["object"] | undefined =>
      scopes.find(({ object }) => Object.hasOwn(object, name))?.object;
    this.#hash.update(uses?.shapeWith((name) => scopeOf(name) !== undefined) ?? text);
    for (const path of uses?.changed ?? []) this.#noteChange(path, scopeOf(path[0]));
    for (const path of uses?.read ?? []) this.#readPath(path, scopeOf(path[0]));
    for (const name of this.#readsAnyVariable ? (uses?.texts ?? []) : [])
      if (Object.hasOwn(process.env, name)) this.#readVariable(name);
    // A class does not capture the one that it extends.
    if (typeof Object.getPrototypeOf(f) === "function") this.#add(Object.getPrototypeOf(f));
    for (const holder of [f, memberOf(f, "prototype") ?? {}]) this.#readMembers(holder, Object.keys(holder));
  }

  #inspect(f: object): Inspected {
    return this.#inspected.getOrInsertComputed(f, () => {
      const text = Function.prototype.toString.call(f);
      const scopes = scopesIn(this.#hidden.of(f)).filter(({ description }) => description !== "Global");
      return { text, uses: outerUsesOf(text), scopes };
    });
  }

  #noteChange([name, ...members]: OuterPath, scope: Scope["object"] | undefined): void {
    const { variables, fields, members: byObject } = this.#state;
    if (name === "this") fields.add(members[0] ?? "");
    else if (members.length === 0) variables.add(name);
    else if (scope !== undefined) {
      const owner = members.slice(0, -1).reduce(memberOf, scope[name]);
      byObject.getOrInsert(owner, new Set()).add(members.at(-1)!);
    }
  }

  #readPath([name, ...members]: OuterPath, scope: Scope["object"] | undefined): void {
    if (this.#state.variables.has(name) || secretMember.test(name)) return;
    if (scope === undefined && !["process", "globalThis"].includes(name)) return;
    let [value, shown] = [scope ? scope[name] : Reflect.get(globalThis, name), name];
    for (const member of members) {
      if (value === process.env) this.#readVariable(member);
      if (value === process.env || this.#isLeftOut(value, member)) return;
      const isGlobal = value === globalThis || (value === process && ["env", "argv"].includes(member));
      const next = isGlobal ? Reflect.get(value as object, member) : memberOf(value, member);
      // A method or a getter may read any member of its object.
      const usesThis = typeof next === "function" && /\bthis\b/.test(Function.prototype.toString.call(next));
      if (
        !isGlobal &&
        (!this.#isOpen(value) || usesThis || (next === undefined && member in (value as object)))
      )
        break;
      [value, shown] = [next, `${shown}.${member}`];
    }
    if (value === process.env) this.#readsAnyVariable = true;
    if (Object(value) !== value || this.#isOpen(value)) this.#names.add(shown);
    // The first two arguments are the paths of Node and of the program.
    this.#add(value === process.argv ? String(process.argv.slice(2)) : value);
  }

  #readVariable(name: string): void {
    if (secretVariable.test(name)) return;
    this.#names.add(`process.env.${name}`);
    this.#add(process.env[name]);
  }

  #isLeftOut(object: unknown, key: string): boolean {
    const { members, fields } = this.#state;
    return members.get(object)?.has(key) === true || fields.has(key) || secretMember.test(key);
  }

  /** Whether the members of a value are the user's data: it is a plain object, an array, or an instance of the user's class. */
  #isOpen(value: unknown): boolean {
    if (typeof value !== "object" || value === null || types.isProxy(value) || isOfRuntime(value))
      return false;
    const made = memberOf(Object.getPrototypeOf(value), "constructor");
    if (typeof made !== "function" || Array.isArray(value)) return true;
    return isNative(made) ? made.name === "Object" : this.#users.has(made);
  }

  #readObject(object: object): void {
    this.#hash.update(";");
    if (types.isProxy(object)) return;
    if (
      types.isMap(object) ||
      types.isSet(object) ||
      object instanceof URLSearchParams ||
      isHeaders(object)
    ) {
      for (const [key, value] of object.entries())
        if (typeof key !== "string" || !secretMember.test(key))
          for (const part of [key, value]) this.#add(part);
    } else if (types.isDate(object)) this.#add(object.getTime());
    else if (types.isRegExp(object) || object instanceof URL) this.#add(String(object));
    else if (ArrayBuffer.isView(object))
      this.#hash.update(new Uint8Array(object.buffer, object.byteOffset, object.byteLength));
    else if (this.#isOpen(object)) {
      this.#readMembers(object, Object.keys(object));
      const made = memberOf(Object.getPrototypeOf(object), "constructor");
      if (typeof made !== "function" || isNative(made)) return;
      this.#add(made);
      if (!this.#hasPrivateFields(made)) return;
      for (const [key, value] of this.#hidden.of(object))
        if (key.startsWith("#") && !this.#isLeftOut(object, key)) this.#add(value);
    }
  }

  #hasPrivateFields(made: unknown): boolean {
    if (typeof made !== "function" || isNative(made) || !this.#users.has(made)) return false;
    return /\.#\w/.test(this.#inspect(made).text) || this.#hasPrivateFields(Object.getPrototypeOf(made));
  }

  #readMembers(object: object, keys: readonly string[]): void {
    for (const key of keys) {
      if (this.#isLeftOut(object, key)) continue;
      const { value, get } = Object.getOwnPropertyDescriptor(object, key)!;
      for (const part of [key, get ?? value]) this.#add(part);
    }
  }
}

function isOfRuntime(value: object): boolean {
  return value === process.env || value === process || value === globalThis;
}

/** Goes by the name, because reading the global `Headers` would load the code of `fetch`. */
function isHeaders(value: object): value is Headers {
  return Object.prototype.toString.call(value) === "[object Headers]";
}

function isNative(f: object): boolean {
  return /\{\s*\[native code\]\s*\}$/.test(Function.prototype.toString.call(f));
}

/** Reads an own member without running a getter or a proxy's trap. */
function memberOf(object: unknown, key: string): unknown {
  if (Object(object) !== object || types.isProxy(object)) return undefined;
  return Object.getOwnPropertyDescriptor(object, key)?.value;
}
