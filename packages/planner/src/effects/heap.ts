/**
 * The abstract objects that a function works on, and the effects of reading and writing them. One of them stands for all
 * real objects from one place in the source, and its fields only gain values.
 */
import { type Answer, allAnswers, type Effect, type PlainArguments, stronger } from "./effects.js";
import { rightField } from "./field-uses.js";

export type Kind =
  /** The first argument, anything nested in it, and anything in the other arguments. */
  | "row"
  | "part"
  | "given"
  /** An outer value of which nothing is known, and the result of a call of unknown code. */
  | "foreign"
  | "result"
  /** Whatever other code has put into an outer object. It can be read, but its methods are unknown. */
  | "content"
  /** Plain data that known code has made: an object literal, a container or a date, a typed array, or any of them. */
  | "record"
  | "list"
  | "numbers"
  | "data"
  /** Other things that it has made. A `pattern` is a regular expression that remembers its last match. */
  | "instance"
  | "pattern"
  | "function"
  /** A global or an import, with its name. */
  | "builtIn";

/** The objects that an expression may give. It may always be a primitive too. */
export type Value = readonly Thing[];

export class Thing {
  readonly kind: Kind;
  /** Whether it exists before the call. */
  readonly isOuter: boolean;
  readonly name: string;
  /** Elements, and fields with computed names, are under `undefined`. */
  readonly fields: Map<string | undefined, Set<Thing>> = new Map();
  /** Set for a function whose source is known. */
  invoke: ((call: Call) => Value) | undefined;
  /** Set for a slice or a typed array that is made from an argument. They share their memory if that is a buffer. */
  isView = false;

  constructor(kind: Kind, isOuter = false, name = "") {
    this.kind = kind;
    this.isOuter = isOuter;
    this.name = name;
  }

  is(...kinds: readonly Kind[]): boolean {
    return kinds.includes(this.kind);
  }

  get isArgument(): boolean {
    return this.is("row", "part", "given");
  }
}

export interface Call {
  readonly self: Value;
  readonly args: readonly Value[];
  /** Returns the object of this kind that the call's place in the source makes. */
  make(kind: Kind): Thing;
}

export function union(...values: readonly Value[]): Value {
  const all = new Set<Thing>();
  for (const value of values) for (const thing of value) all.add(thing);
  return [...all];
}

const reflection: readonly unknown[] = ["constructor", "prototype", "__proto__"];
/** The language calls these methods without a visible call. */
const implicit: readonly unknown[] = ["toString", "valueOf", "toJSON", "then", "next"];
const constant = /^(Math|Number)\.[A-Z]\w*$/;

/** See `use-notes.ts`. */
interface Notes {
  readonly right: Thing;
  isLiteral(thing: Thing): boolean;
  hasRow(thing: Thing): boolean;
  addCopy(thing: Thing): boolean;
  member(of: Thing, name: string): void;
  field(name: string, isSoleSource: boolean): Thing;
  inner(of: Thing, name: string | undefined, isSoleSource: boolean): Thing | undefined;
  operate(operator: string, a: Value, b: Value): void;
}

export class Heap {
  answers: Record<Effect, Answer> = allAnswers("cannot");
  /** Set while the value of an outer variable is evaluated. Its code has run before the call. */
  isLoading = false;
  hasGrown = false;
  hasRowEscaped = false;
  /** Set if two objects of the arguments may be compared with each other. Their copies could give another answer. */
  comparesArguments = false;
  readonly plain: PlainArguments;
  readonly row: Thing = new Thing("row");
  readonly part: Thing = new Thing("part");
  /** Accompanies `part` in the variables of a destructured row. */
  readonly named: Thing = new Thing("part");
  readonly given: Thing = new Thing("given");
  readonly foreign: Thing = new Thing("foreign", true);
  readonly content: Thing = new Thing("content", true);
  readonly result: Thing = new Thing("result");
  /** The job's parameters. */
  readonly params: Thing = new Thing("data", true);
  /** Set for a run that follows the fields of the row. Its effects are not used. */
  notes: Notes | undefined;
  readonly #builtIns = new Map<string, Thing>();

  constructor(plain: PlainArguments) {
    this.plain = plain;
  }

  note(answer: Answer, ...effects: readonly Effect[]): void {
    for (const effect of effects) this.answers[effect] = stronger(this.answers[effect], answer);
  }

  builtIn(name: string): Value {
    if (name.split(".").length > 3) return [this.foreign];
    return [this.#builtIns.getOrInsertComputed(name, () => new Thing("builtIn", true, name))];
  }

  /** Adds a value to one of `cells`, and returns all that it holds. */
  add<K>(cells: Map<K, Set<Thing>>, key: K, value: Value = []): Value {
    const cell = cells.getOrInsertComputed(key, () => new Set());
    const { size } = cell;
    for (const thing of value) cell.add(thing);
    this.hasGrown ||= cell.size > size;
    return [...cell];
  }

  /** Returns the object with these further elements. */
  filled(thing: Thing, ...elements: readonly Value[]): Value {
    this.add(thing.fields, undefined, elements.flat());
    return [thing];
  }

  viewOf(source: Value, thing: Thing): Thing {
    if (!thing.isView && source.some((each) => each.isArgument || each.isView))
      thing.isView = this.hasGrown = true;
    return thing;
  }

  /** Whether an object has the built-in methods, unless its known fields hide them. */
  hasKnownMethods(thing: Thing): boolean {
    if (thing.is("row", "part")) return this.plain !== "none";
    if (thing.is("given")) return this.plain === "all";
    return !thing.is("foreign", "result", "content", "builtIn", "function");
  }

  /** Returns one field of a value; without a name, any field or element. */
  read(value: Value, name?: string): Value {
    if (reflection.includes(name)) return this.escape(value);
    // The buffer of a typed array is a way to the same memory.
    const memory = name === "buffer" ? [...value, this.result] : [];
    // After `row = row.user`, a variable has both objects, and the field may be in either.
    const holders = this.notes
      ? value.filter((thing) => thing.fields.has(name) || thing.isArgument || this.notes!.hasRow(thing))
      : [];
    const isSole = holders.length < 2;
    return union(memory, ...value.map((thing) => this.#fieldOf(thing, name, isSole)));
  }

  #fieldOf(thing: Thing, name: string | undefined, isSole: boolean): Value {
    if (thing.is("builtIn")) {
      if (thing.name === "process.env") this.note("unknown", "draws");
      if (thing.name === "process.env" || constant.test(`${thing.name}.${name}`)) return [];
      const isKnown = name !== undefined && (thing.name !== "process" || name === "env");
      return isKnown ? this.builtIn(`${thing.name}.${name}`) : this.read([this.foreign]);
    }
    if (thing.is("list") && (name === "length" || name === "size")) return [];
    if (name !== undefined && thing === this.notes?.right) return [this.notes.field(rightField(name), true)];
    if (name !== undefined) this.notes?.member(thing, name);
    const found = [...thing.fields].flatMap(([key, cell]) =>
      name === undefined || key === undefined || key === name ? [...cell] : [],
    );
    // It may have getters, or be an iterator.
    if (thing.is("foreign", "result")) this.note("unknown", "hasState", "draws");
    if (name !== undefined && this.notes?.hasRow(thing))
      found.push(this.notes.field(name, isSole && found.length === 0));
    else if (thing.is("row", "part"))
      found.push(this.notes?.inner(thing, name, isSole && found.length === 0) ?? this.part);
    if (thing.is("given", "foreign", "result", "data")) found.push(thing);
    if (thing.isOuter && thing !== this.params && !thing.is("numbers")) found.push(this.content);
    return found;
  }

  /** Gives an object all fields of others, as a spread does. */
  spread(target: Thing, sources: Value): Value {
    const { notes } = this;
    if (notes === undefined) return this.filled(target, this.read(sources));
    for (const source of sources) {
      if (notes.hasRow(source) && notes.addCopy(target)) this.hasGrown = true;
      if (!notes.hasRow(source) && !source.is("record")) this.filled(target, [this.result]);
      else for (const [name, cell] of source.fields) this.add(target.fields, name, [...cell]);
    }
    return [target];
  }

  /** Returns the elements of an iterable. */
  iterate(value: Value): Value {
    const hasOwnIterator = value.some((thing) => thing.is("foreign", "result"));
    if (hasOwnIterator) this.note("unknown", "acts");
    return this.read(value);
  }

  write(target: Value, name: string | undefined, value: Value): void {
    const outer = target.filter(({ isOuter }) => isOuter);
    const holdsNumbers = (thing: Thing): boolean => thing.is("numbers") && name === undefined;
    // If only some of the possible targets are outer objects, the function may never choose one of those.
    // Setting the `lastIndex` of a regular expression usually ends the effect of earlier calls.
    const isCertain = outer.length === target.length && name !== "lastIndex";
    if (outer.length > 0) this.keep(outer.every(holdsNumbers) ? [] : value, isCertain ? "does" : "unknown");
    for (const thing of target) {
      // One object stands for all literals of a type, and a primitive has no fields.
      if (this.notes?.isLiteral(thing)) continue;
      if (!holdsNumbers(thing)) this.add(thing.fields, name, value);
      if (thing.isArgument) this.note("does", "modifies", thing.is("row") ? "modifies" : "modifiesParts");
      if (thing.isView) this.note("unknown", "modifies", "modifiesParts");
      // Other calls may get the same object.
      if (thing.is("given") || (thing.isArgument && this.plain === "none")) this.note("unknown", "hasState");
      if (thing.is("given")) this.keep(value, "unknown");
      if (thing.is("list", "numbers") && name !== undefined && name !== "length")
        this.note("unknown", "leaks");
      if (thing.is("result")) this.escape(value);
    }
    // A built-in has made the object, and its fields are not followed.
    if (target.length === 0 && value.length > 0) this.keep(value, "unknown");
    const mayBeCalled = value.some((thing) => thing.is("function", "foreign", "content", "builtIn"));
    if (reflection.includes(name) || (mayBeCalled && implicit.includes(name)))
      this.escape(union(target, value));
  }

  /** Notes that a value is stored in something that outlives the call. */
  keep(value: Value, answer: Answer): void {
    this.note(answer, "hasState", "acts");
    // The row may refer to the outer object that changes.
    if (this.plain === "none") this.note("unknown", "modifies", "modifiesParts");
    const own = this.within(value).filter(({ isOuter }) => !isOuter);
    if (own.length > 0) this.note(answer, "keeps");
    // It has become an outer object.
    if (own.length > 0) this.note("unknown", "leaks");
    if (own.includes(this.row)) this.note(answer, "keepsRow");
    if (own.some((thing) => thing.is("function"))) this.note("unknown", "keepsRow");
    // Any later call may modify what is kept, and a closure may hold the arguments.
    if (own.some((thing) => thing.isArgument || thing.isView || thing.is("function", "result")))
      this.note("unknown", "modifies", "modifiesParts");
  }

  /** Notes that unknown code gets a value, and returns its result. */
  escape(value: Value): Value {
    const result = [this.isLoading ? this.foreign : this.result];
    this.keep(value, "unknown");
    this.note("unknown", "draws");
    for (const thing of this.within(value)) {
      this.hasRowEscaped ||= this.notes?.hasRow(thing) === true;
      if (thing.is("row", "part", "function") && !thing.isOuter) this.note("unknown", "comparesParts");
      // A helper may change a row, but probably does not.
      const isTrusted = this.notes !== undefined && !thing.is("list");
      if ((!thing.isOuter || this.isLoading) && !isTrusted) this.filled(thing, result);
    }
    return result;
  }

  /** Notes that the identity of `a` is compared with that of `b`. */
  compare(a: Value, b: Value, operator = "==="): void {
    this.notes?.operate(operator, a, b);
    this.comparesArguments ||= [a, b].every((value) => value.some(({ isArgument }) => isArgument));
    this.#compareWith(a, b);
    this.#compareWith(b, a);
  }

  #compareWith(a: Value, b: Value): void {
    const answer = b.some(({ isOuter }) => isOuter) ? "does" : "unknown";
    if (answer === "unknown" && !b.some((thing) => thing.is("result", "given"))) return;
    if (a.includes(this.row) || (answer === "does" && a.includes(this.named)))
      this.note(answer, "comparesRow");
    if (a.some((thing) => thing.is("row", "part"))) this.note(answer, "comparesParts");
  }

  /** Returns the objects of a value, and all that they are known to hold. */
  within(value: Value): Value {
    const all = new Set(value);
    for (const thing of all) {
      if (thing.is("row", "part")) all.add(this.part);
      for (const cell of thing.fields.values()) for (const inner of cell) all.add(inner);
    }
    return [...all];
  }
}
