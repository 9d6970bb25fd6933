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
const secretName = /KEY|TOKEN|SECRET|PASSWORD|CREDENTIAL|AUTH/i;
/** A shorter value, such as `1` or `true`, may be part of any text. */
const secretCharsLeast = 8;

/** Returns `undefined` in a runtime that does not show captured variables. */
export function stepFingerprint(functions: readonly unknown[]): Fingerprint | undefined {
  const hidden = HiddenState.open();
  if (hidden === undefined) return undefined;
  try {
    const walk = new Walk(hidden, functions);
    // A function that is reached late may change a value that was read early, so the first walk only finds the state.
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
    secretName.test(name) && value.length >= secretCharsLeast ? value : [],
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
    if (!this.#numbers.has(value as object)) this.#numbers.set(value as object, this.#numbers.size);
    this.#hash.update(`@${this.#numbers.get(value as object)},`);
  }

  #readFunction(f: object): void {
    if (types.isProxy(f)) return;
    if (isNative(f)) {
      const slots = new Map(this.#hidden.of(f));
      const given = Array.from((slots.get("[[BoundArgs]]") ?? []) as ArrayLike<unknown>);
      for (const part of [slots.get("[[TargetFunction]]"), slots.get("[[BoundThis]]"), ...given])
        this.#add(part);
      return;
    }
    if (!this.#roots.includes(f) && !this.#users.has(f)) return;
    const { text, uses, scopes } = this.#inspect(f);
    const scopeOf = (name: string): Scope["object"] | undefined =>
      scopes.find(({ object }) => Object.hasOwn(object, name))?.object;
    this.#hash.update(uses?.shapeWith((name) => scopeOf(name) !== undefined) ?? text);
    for (const path of uses?.changed ?? []) this.#noteChange(path, scopeOf(path[0]));
    for (const path of uses?.read ?? []) this.#readPath(path, scopeOf(path[0]));
  }

  #inspect(f: object): Inspected {
    if (!this.#inspected.has(f)) {
      const text = Function.prototype.toString.call(f);
      const scopes = scopesIn(this.#hidden.of(f)).filter(({ description }) => description !== "Global");
      this.#inspected.set(f, { text, uses: outerUsesOf(text), scopes });
    }
    return this.#inspected.get(f)!;
  }

  #noteChange([name, ...members]: OuterPath, scope: Scope["object"] | undefined): void {
    const { variables, fields, members: byObject } = this.#state;
    if (name === "this") fields.add(members[0] ?? "");
    else if (members.length === 0) variables.add(name);
    else if (scope !== undefined) {
      const owner = members.slice(0, -1).reduce(memberOf, scope[name]);
      byObject.set(owner, (byObject.get(owner) ?? new Set<string>()).add(members.at(-1)!));
    }
  }

  #readPath([name, ...members]: OuterPath, scope: Scope["object"] | undefined): void {
    if (
      name === "process" &&
      members[0] === "env" &&
      members[1] !== undefined &&
      !secretName.test(members[1])
    ) {
      this.#names.add(`process.env.${members[1]}`);
      this.#add(process.env[members[1]]);
    }
    if (scope === undefined || this.#state.variables.has(name)) return;
    let [value, shown] = [scope[name], name];
    for (const member of members) {
      if (this.#isState(value, member)) return;
      const next = memberOf(value, member);
      // A method may read any member of its object.
      const isData = typeof next !== "function" || !/\bthis\b/.test(Function.prototype.toString.call(next));
      if (!this.#isOpen(value) || !isData || (next === undefined && member in (value as object))) break;
      [value, shown] = [next, `${shown}.${member}`];
    }
    if (Object(value) !== value || this.#isOpen(value)) this.#names.add(shown);
    this.#add(value);
  }

  #isState(object: unknown, key: string): boolean {
    return this.#state.members.get(object)?.has(key) === true || this.#state.fields.has(key);
  }

  /** Whether the members of a value are the user's data: it is a plain object, an array, or an instance of the user's class. */
  #isOpen(value: unknown): boolean {
    if (typeof value !== "object" || value === null || types.isProxy(value) || value === process.env)
      return false;
    const made = memberOf(Object.getPrototypeOf(value), "constructor");
    if (typeof made !== "function" || Array.isArray(value)) return true;
    return isNative(made) ? made.name === "Object" : this.#users.has(made);
  }

  #readObject(object: object): void {
    this.#hash.update(";");
    if (types.isMap(object) || types.isSet(object))
      for (const entry of object.entries()) for (const part of entry) this.#add(part);
    else if (types.isDate(object)) this.#add(object.getTime());
    else if (types.isRegExp(object) || object instanceof URL) this.#add(String(object));
    else if (ArrayBuffer.isView(object))
      this.#hash.update(new Uint8Array(object.buffer, object.byteOffset, object.byteLength));
    else if (this.#isOpen(object)) {
      const made = memberOf(Object.getPrototypeOf(object), "constructor");
      if (typeof made === "function" && !isNative(made)) this.#add(made);
      for (const key of Object.keys(object))
        if (!this.#isState(object, key)) for (const part of [key, memberOf(object, key)]) this.#add(part);
    }
  }
}

function isNative(f: object): boolean {
  return /\{\s*\[native code\]\s*\}$/.test(Function.prototype.toString.call(f));
}

/** Reads an own member without running a getter or a proxy's trap. */
function memberOf(object: unknown, key: string): unknown {
  if (Object(object) !== object || types.isProxy(object)) return undefined;
  return Object.getOwnPropertyDescriptor(object, key)?.value;
}
