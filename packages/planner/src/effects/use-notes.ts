/**
 * Notes what a function does with the fields of its row, in a run of the interpreter of its own. There, each field and each
 * literal is an abstract object too. A use counts only if its operand can be nothing but that field.
 */
import type { Warning } from "@fanfold/job";
import { type AnyNode, nameOf } from "../source/syntax-tree.js";
import {
  type FieldUse,
  type FieldUses,
  innerField,
  literalOf,
  type Operand,
  type Origins,
  pathOf,
} from "./field-uses.js";
import { type Heap, Thing, type Value } from "./heap.js";
import { mistakeIn } from "./syntax-mistakes.js";

type CallNode = Extract<AnyNode, { type: "CallExpression" | "NewExpression" }>;

const converting =
  /^(?:Number|String|Date(\.\w+)?|parse\w+|Math\.\w+|encode\w+|JSON\.stringify)$|^(?:Instant|Plain\w+|ZonedDateTime)\.(?:compare|from)$|(?:^|\.)test$/;

const makingTemporal = /^(?:Instant|Plain\w+|ZonedDateTime)\.from\w*$/;

const testing = /^(?:Boolean|is(?:NaN|Finite)|Number\.is\w+|Array\.isArray)$/;

const textDefault: Warning = {
  code: "TEXT_AS_NUMBER",
  text: "adds a number to a field whose default is a text, so + joins them. Leave out the quotes of the default.",
};

/** Deeper values are not followed, because a recursive helper would have no end. */
const pathLengthMax = 5;

export class UseNotes {
  /** Any primitive that the function computes. */
  readonly computed: Thing = new Thing("data");
  readonly second: Thing = new Thing("given");
  /** The second argument of a join's condition. */
  readonly right: Thing = new Thing("given");
  readonly #row: Thing;
  readonly #tags = new Map<string, Thing>();
  readonly #dates = new Map<string, Thing>();
  readonly #fieldsOf = new Map<Thing, string>();
  readonly #literals = new Map<Operand, Thing>();
  /** The objects into which the row is spread. */
  readonly #copies = new Set<Thing>();
  /** For each field, what stands for the values that are computed or looked up with it. */
  readonly #derived = new Map<string, Thing>();
  readonly #derivedFrom = new Map<Thing, string>();
  readonly #asked = new Set<string>();
  readonly #unpacked = new Set<string>();
  readonly #mistakes = new Map<string, Warning>();
  #certain = new Set<string>();
  /** The number of conditions and patterns around the current expression. */
  #conditions = 0;
  #patterns = 0;
  #hasBranches = false;
  #uses: FieldUse[] = [];
  #reads = new Set<string>();
  #countsSecond = false;
  /** A member of the second argument stands for that argument too, so a use of one would count as a use of the other. */
  #isSecondObject = false;

  constructor(row: Thing) {
    this.#row = row;
  }

  /** Call it before each pass, because only the last one has all values. */
  restart(): void {
    [this.#uses, this.#reads, this.#countsSecond] = [[], new Set(), false];
    [this.#certain, this.#conditions] = [new Set(), 0];
  }

  literal(value: unknown): Value {
    const kind = literalOf(value);
    return value === null ? [] : kind === undefined ? [this.computed] : this.#literalOf(kind);
  }

  see(node: AnyNode): void {
    const mistake = mistakeIn(node);
    if (mistake !== undefined) this.#mistakes.set(mistake.text, mistake);
  }

  /** Notes that the rest of the function may not run. */
  branch(): void {
    this.#conditions += 1;
    this.#hasBranches = true;
  }

  /** Evaluates an expression that only some calls reach. */
  inBranch(evaluate: () => Value): Value {
    this.branch();
    const value = evaluate();
    this.#conditions -= 1;
    return value;
  }

  inPattern(read: () => Value): Value {
    this.#patterns += 1;
    const value = read();
    this.#patterns -= 1;
    return value;
  }

  #literalOf(kind: Operand & string): Value {
    return [this.#literals.getOrInsertComputed(kind, () => new Thing("data", false, kind))];
  }

  hasRow(thing: Thing): boolean {
    return thing === this.#row || this.#copies.has(thing);
  }

  /** Returns whether that is news. */
  addCopy(thing: Thing): boolean {
    return this.#copies.size < this.#copies.add(thing).size;
  }

  member(of: Thing, name: string): void {
    if (of === this.second && !(name in Number.prototype)) this.#isSecondObject = true;
  }

  field(name: string, isSoleSource: boolean): Thing {
    if (isSoleSource) this.#reads.add(name);
    if (this.#patterns > 0) this.#unpacked.add(name);
    else if (this.#conditions === 0) this.#certain.add(name);
    return this.#tagIn(this.#tags, name);
  }

  /** Returns what stands for a member of a field, or without a name for its elements; undefined if `of` is no field. */
  inner(of: Thing, name: string | undefined, isSoleSource: boolean): Thing | undefined {
    const field = this.#fieldsOf.get(of);
    if (field === undefined || this.#tags.get(field) !== of || pathOf(field).length === pathLengthMax)
      return undefined;
    return this.field(innerField(field, name), isSoleSource && name !== undefined);
  }

  /** Marks a result as coming from the fields among `given`, so that a later test of it, as in `Number(row.fee) || 0`, counts for them. */
  derive(result: Value, given: Value): Value {
    const isTraced = (thing: Thing): boolean =>
      this.#fieldsOf.has(thing) || this.hasRow(thing) || (thing.is("record") && !thing.isOuter);
    if (result.some(isTraced)) return result;
    const marks = given.flatMap((thing) => {
      const field = this.#fieldsOf.get(thing) ?? this.#derivedFrom.get(thing);
      if (field === undefined) return [];
      const mark = this.#derived.getOrInsertComputed(field, () => new Thing("data"));
      this.#derivedFrom.set(mark, field);
      return mark;
    });
    return [...new Set([...result, ...marks])];
  }

  #add(use: FieldUse): void {
    this.#uses.push(use);
    if (this.#conditions === 0) this.#certain.add(use.field);
  }

  /** Returns what stands for an expression that gives no object. */
  primitiveOf(node: AnyNode): Value {
    if (node.type === "TemplateLiteral")
      return this.literal(node.expressions.length > 0 ? "a0" : node.quasis[0]!.value.raw);
    if (node.type === "UnaryExpression" && node.operator === "void") return [];
    if (node.type === "UnaryExpression" && node.operator === "-" && node.argument.type === "Literal")
      return this.literal(node.argument.value);
    // The others only pass values on, which may be missing in an early pass.
    return /^(?:Binary|Unary|Update|Call|New|Assignment)Expression$/.test(node.type) &&
      !("operator" in node && node.operator === "=")
      ? [this.computed]
      : [];
  }

  /**
   * Returns the result of the calls that keep fields: `new Date(row.day)`, and `Object.assign` under any name. Compilers turn a
   * spread into a helper that fills an empty object, and minifiers rename that helper.
   */
  resultOf(
    call: CallNode,
    name: string,
    [first = [], ...others]: readonly Value[],
    heap: Heap,
  ): Value | undefined {
    if (name === "Object.hasOwn") this.ask(call.arguments[1], first);
    if (testing.test(name)) this.test(first);
    if (converting.test(name)) this.#addAll(heap.within(first), "convert");
    const field = name === "Date" && others.length === 0 ? this.#fieldIn(first) : undefined;
    if (field !== undefined) return [this.#tagIn(this.#dates, field)];
    if (call.type === "NewExpression" ? /^(?:Date|Temporal\.\w+)$/.test(name) : makingTemporal.test(name))
      return this.#literalOf("object");
    const [given] = call.arguments;
    const isHelper =
      (call.callee.type !== "MemberExpression" || /assign|spread|extends|default/i.test(name)) &&
      (given?.type === "CallExpression"
        ? first.every((thing) => this.#copies.has(thing))
        : given?.type === "ObjectExpression" && given.properties.length === 0);
    if (first.length !== 1 || others.length === 0 || !(isHelper || name === "Object.assign"))
      return undefined;
    return heap.spread(first[0]!, others.flat());
  }

  operate(operator: string, a: Value, b: Value): void {
    const operation = operator.replace(/^[<>]=?$/, "<").replace(/^!=/, "==");
    // As in `rate === undefined`.
    if (/^(?:===?|typeof)$/.test(operation) && (a.length === 0 || b.length === 0)) this.test([...a, ...b]);
    for (const [own, other] of [
      [a, b],
      [b, a],
    ] as const) {
      const [field, operand] = [this.#fieldIn(own), this.#operandIn(other, operation)];
      const isConverted = field !== undefined && own.includes(this.#dates.get(field)!);
      if (field !== undefined && !isConverted) this.#add({ field, operation, operand });
      const hasTextDefault = field !== undefined && own.includes(this.#literals.get("numeral")!);
      if (hasTextDefault && operation === "+" && operand === "number")
        this.#mistakes.set(textDefault.text, textDefault);
      const isArithmetic = /^[-*/%<]$/.test(operation) || operand === "number";
      if (isArithmetic && own.length === 1 && own[0] === this.second) this.#countsSecond = true;
    }
  }

  /** Notes that fields may be missing on purpose, because a value is tested or has a default. It may be one of several fields. */
  test(value: Value): void {
    this.#addAll(value, "??");
    for (const thing of value)
      if (this.#derivedFrom.has(thing))
        this.#add({ field: this.#derivedFrom.get(thing)!, operation: "tested result" });
  }

  #addAll(value: Value, operation: string): void {
    for (const thing of value)
      if (this.#fieldsOf.has(thing)) this.#add({ field: this.#fieldsOf.get(thing)!, operation });
  }

  /** Notes `a ?? b` and the like. If both are fields, they are two names for the same thing. */
  choose(a: Value, b: Value): void {
    this.test(a);
    if (a.some((thing) => this.#fieldsOf.has(thing))) this.#addAll(b, "tested result");
  }

  /** Notes `===` between a field and `null`, or a side value, which is never the same object. */
  compare(a: Value, b: Value, right: AnyNode): void {
    if (right.type === "Literal" && right.raw === "null") this.#addAll(a, "null");
    const [own, other] = a.includes(this.second) ? [b, a] : [a, b];
    const field = this.#fieldIn(own);
    if (field !== undefined && other.length === 1 && other[0] === this.second)
      this.#uses.push({ field, operation: "===", operand: "side" });
  }

  /** Notes a test whether the row has a field, as with `in` or `Object.hasOwn`. */
  ask(key: AnyNode | undefined, of: Value = []): void {
    if (key?.type !== "Literal") return;
    this.#asked.add(String(key.value));
    if (of.length === 1 && of[0] === this.#row) this.#reads.add(String(key.value));
  }

  call(method: string, self: Value, { arguments: given }: CallNode, heap: Heap): void {
    if (/^(?:hasOwn|hasOwnProperty|has|call)$/.test(method)) this.ask(given.at(-1));
    if (method === "filter") this.#addAll(heap.read(self), "tested result");
    if (method === "join") this.#addAll(heap.read(self), "convert");
    const options = given[1];
    const field = this.#fieldIn(self);
    const lacksZone =
      options === undefined ||
      (options.type === "ObjectExpression" &&
        options.properties.every(
          (each) =>
            each.type === "Property" && (nameOf(each.key, each.computed) ?? "timeZone") !== "timeZone",
        ));
    if (field === undefined || (method.startsWith("toLocale") && !lacksZone)) return;
    this.#uses.push({ field, operation: `.${method}` });
  }

  end(result: Value, heap: Heap): FieldUses {
    if (this.#hasBranches) this.branch();
    this.#addAll(result, "returned");
    this.#addAll(
      heap.within(result).filter((thing) => !result.includes(thing)),
      "result",
    );
    for (const field of this.#reads)
      if (this.#asked.has(pathOf(field).at(-1)!)) this.#add({ field, operation: "??" });
    const objects = result.filter((thing) => this.hasRow(thing) || (thing.is("record") && !thing.isOuter));
    const isKnown = objects.length > 0 && objects.length === result.length;
    const returnsSecond = objects.some(({ fields }) =>
      [...fields].some(([name, cell]) => name !== undefined && cell.size === 1 && cell.has(this.second)),
    );
    const row = this.#originsOf([this.#row]);
    return {
      reads: this.#reads,
      uses: this.#uses,
      certain: this.#certain,
      unpacked: this.#unpacked,
      countsSecond: (this.#countsSecond || returnsSecond) && !this.#isSecondObject,
      mistakes: [...this.#mistakes.values()],
      row: { ...row, isComplete: row.isComplete && !heap.hasRowEscaped },
      result: isKnown ? this.#originsOf(objects) : undefined,
    };
  }

  #originsOf(objects: Value): Origins {
    const isComplete = objects.every(({ fields }) => !fields.get(undefined)?.size);
    const names = new Set(
      objects.flatMap(({ fields }) => [...fields.keys()].filter((name) => name !== undefined)),
    );
    const heldIn = (name: string): Value =>
      objects.flatMap((thing) => [...(thing.fields.get(name) ?? []), ...this.#inherited(thing, name)]);
    const originOf = (value: Value): string | undefined => {
      const isMade = value.some(
        (thing) => this.isLiteral(thing) || [...this.#dates.values()].includes(thing),
      );
      const field = isMade ? undefined : this.#fieldIn(value);
      return field !== undefined && pathOf(field).length === 1 ? field : undefined;
    };
    return {
      fields: new Map([...names].map((name) => [name, originOf(heldIn(name))])),
      keepsOthers: objects.some((thing) => this.hasRow(thing)),
      isComplete,
    };
  }

  /** The order of a spread and a field is not followed, so the field may have either value. */
  #inherited(thing: Thing, name: string): Value {
    return this.hasRow(thing) && this.#tags.has(name) ? [this.#tags.get(name)!] : [];
  }

  #tagIn(tags: Map<string, Thing>, name: string): Thing {
    const tag = tags.getOrInsertComputed(name, () => new Thing("part"));
    this.#fieldsOf.set(tag, name);
    return tag;
  }

  isLiteral(thing: Thing): boolean {
    return this.#literals.get(thing.name as Operand) === thing;
  }

  /** A default, as in `row.year ?? 0`, does not hide the field. */
  #fieldIn(value: Value): string | undefined {
    const fields = new Set(
      value.filter((thing) => !this.isLiteral(thing)).map((thing) => this.#fieldsOf.get(thing)),
    );
    return fields.size === 1 ? [...fields][0] : undefined;
  }

  /** In a lookup such as `[2023, 2024].includes(row.year)`, the value has the container beside its elements. */
  #operandIn(all: Value, operation: string): Operand | undefined {
    const field = this.#fieldIn(all);
    if (field !== undefined) return { field };
    // A sum that begins as a number is meant to stay one.
    const value = all.filter(
      (thing) => !this.#derivedFrom.has(thing) && !(operation === "+" && thing === this.computed),
    );
    if (value.length < all.length && operation !== "+" && value.some((thing) => this.isLiteral(thing)))
      return undefined;
    if (
      value.length > 0 &&
      value.every((thing) => thing.is("foreign", "content") || (thing.isOuter && thing.is("data")))
    )
      return "outer";
    const elements = value.filter((thing) => !thing.is("list", "content"));
    const kinds = new Set(elements.map((thing) => (this.isLiteral(thing) ? thing.name : undefined)));
    // The keys and values of a Map are not told apart.
    return kinds.size > 1 && operation === "==="
      ? "outer"
      : kinds.size === 1
        ? ([...kinds][0] as Operand | undefined)
        : undefined;
  }
}
