/** The built-in functions and methods whose effects are known. A call of anything else has unknown effects. */
import { type AnyNode, assignedBy, calledName, nameOf } from "../source/syntax-tree.js";
import { type Call, type Heap, type Kind, type Thing, union, type Value } from "./heap.js";

type Model = (heap: Heap, call: Call) => Value;

const anyOf = (words: string): RegExp => new RegExp(`^(?:${words.replaceAll(" ", "|")})$`);

function tableOf(models: Readonly<Record<string, Model>>): (name: string) => Model | undefined {
  const entries = Object.entries(models).map(([words, model]) => [anyOf(words), model] as const);
  return (name) => entries.find(([pattern]) => pattern.test(name))?.[1];
}

const typedArrays = "(Float|(Big)?(Int|Uint))\\d+(Clamped)?Array";
const conversions =
  "Number String Boolean BigInt isNaN isFinite parseInt parseFloat (en|de)codeURI(Component)?";
const errors = "(Type|Range)?Error";
const lookups = anyOf("get has includes indexOf lastIndexOf set add delete");
const durationUnits = anyOf("(year|month|week|day|hour|minute|(milli|micro|nano)?second)s");
const writers =
  "add clear copyWithin delete fill next pop push reverse set([A-Z]\\w*)? shift sort splice unshift";
export const writingMethods: RegExp = anyOf(writers);
const writingFunctions = "Object\\.(assign|definePropert\\w+) Reflect\\.(set|\\w+Property)";
const writesArgument = anyOf(writingFunctions);

export const globals: RegExp = anyOf(
  `${conversions} ${typedArrays} ${errors} Array Date Decimal JSON Map Math Object Reflect RegExp Set Temporal URL console crypto performance process structuredClone`,
);

/** Returns the expressions whose values a node visibly assigns or modifies. */
export function changedBy(node: AnyNode): readonly AnyNode[] {
  if (node.type !== "CallExpression" || node.callee.type !== "MemberExpression") return assignedBy(node);
  if (writesArgument.test(calledName(node.callee))) return node.arguments.slice(0, 1);
  const name = nameOf(node.callee.property, node.callee.computed) ?? "";
  const [given] = node.arguments;
  const keys = given?.type === "ObjectExpression" ? given.properties : [];
  const isUnit = (each: AnyNode): boolean =>
    each.type === "Property" && durationUnits.test(nameOf(each.key, each.computed) ?? "");
  if (name === "add" && keys.length > 0 && keys.every(isUnit)) return [];
  return writingMethods.test(name) || name.startsWith("getOrInsert") ? [node.callee.object] : [];
}

const primitive: Model = () => [];
const making =
  (kind: Kind): Model =>
  (_heap, { make }) => [make(kind)];
const listOf = (heap: Heap, { make }: Call, ...elements: Value[]): Value =>
  heap.filled(make("list"), ...elements);
const drawing =
  (model: Model): Model =>
  (heap, call) => {
    heap.note("does", "draws", "acts");
    return model(heap, call);
  };

/** Calls the argument at this position, if it can be a function. */
function callBack(heap: Heap, call: Call, position: number, ...args: Value[]): Value {
  const given = (call.args[position] ?? []).filter((thing) => !heap.hasKnownMethods(thing));
  if (given.length === 0) return [];
  return callValue(heap, given, { ...call, self: call.args[position + 1] ?? [], args });
}

const forElements = (heap: Heap, call: Call): Value =>
  callBack(heap, call, 0, heap.read(call.self), [], call.self);

const numbers: Model = (heap, call) => {
  const [source = []] = call.args;
  // It may be a buffer, whose memory the result would share.
  if (!source.every((thing) => heap.hasKnownMethods(thing))) return heap.escape(source);
  callBack(heap, call, 1, heap.read(source));
  return [heap.viewOf(source, call.make("numbers"))];
};

const functionNamed = tableOf({
  "Math\\.random Date Date\\.now (perf_hooks\\.)?performance\\.now crypto\\.random(UUID|Int)":
    drawing(primitive),
  "Temporal\\.Now\\.\\w+": drawing(primitive),
  // A Temporal value cannot be modified, so it counts as a primitive.
  "new:Temporal\\.\\w+ Temporal\\.\\w+\\.(compare|from\\w*)": primitive,
  "path\\.(posix\\.)?(basename|dirname|extname|join|normalize)": primitive,
  "crypto\\.randomBytes": drawing(making("numbers")),
  [`${conversions} (Math|Number|String|BigInt)\\.\\w+ Date\\.(UTC|parse) Array\\.isArray Object\\.hasOwn Decimal\\.from`]:
    primitive,
  "JSON\\.stringify JSON\\.parse structuredClone": (heap, call) => {
    const [value = [], option = []] = call.args;
    if (option.length > 0) return callUnknown(heap, call);
    heap.read(heap.within(value));
    return [call.make("data")];
  },
  "console\\.(log|info|warn|error|debug)": (heap) => {
    heap.note("does", "acts");
    return [];
  },
  [`(new:)?${errors} new:URL crypto\\.createHash`]: (heap, { make, args }) =>
    heap.filled(make("instance"), [make("instance")], heap.read(args[1] ?? [], "cause")),
  "new:RegExp": making("pattern"),
  "new:Date": (heap, call) => (call.args.length === 0 ? drawing(making("list")) : making("list"))(heap, call),
  "Object\\.keys": making("list"),
  "(new:)?Array Array\\.of": (heap, call) => listOf(heap, call, ...call.args),
  "new:Set Object\\.values": (heap, call) => listOf(heap, call, heap.iterate(call.args[0] ?? [])),
  // These stand for their entries too.
  "Object\\.entries": (heap, { make, args }) => heap.filled(make("data"), heap.read(args[0] ?? [])),
  "new:Map Object\\.fromEntries": (heap, { make, args }) =>
    heap.filled(make("data"), heap.read(heap.iterate(args[0] ?? []))),
  "Array\\.from": (heap, call) => {
    const elements = heap.iterate(call.args[0] ?? []);
    return listOf(heap, call, elements, callBack(heap, call, 1, elements));
  },
  [`new:${typedArrays} ${typedArrays}\\.(from|of)`]: numbers,
  "Object\\.is": (heap, { args: [a = [], b = []] }) => {
    heap.compare(a, b);
    return [];
  },
  "Object\\.(assign|freeze)": (heap, { args: [target = [], ...sources] }) => {
    heap.write(target, undefined, heap.read(sources.flat()));
    return target;
  },
  [writingFunctions]: (heap, { args }) => {
    heap.write(args[0] ?? [], undefined, []);
    return heap.escape(args.flat());
  },
});

const writing =
  (result: Model): Model =>
  (heap, call) => {
    heap.write(call.self, undefined, call.args.flat());
    return result(heap, call);
  };
const element: Model = (heap, { self }) => heap.read(self);
const copy: Model = (heap, call) => listOf(heap, call, heap.read(call.self));
/** Runs `first` only for its effects. */
const after =
  (first: Model, result: Model): Model =>
  (heap, call) =>
    first(heap, call) && result(heap, call);
const comparing: Model = (heap, call) => callBack(heap, call, 0, heap.read(call.self), heap.read(call.self));
const receiver: Model = (_heap, { self }) => self;
const changing: Model = (heap, call) => writing(receiver)(heap, { ...call, args: [] });
const matching: Model = (heap, { self }) => {
  if (self.some((thing) => thing.isOuter && thing.is("pattern"))) heap.keep([], "unknown");
  return [];
};

const methodNamed = tableOf({
  "charAt charCodeAt codePointAt endsWith has hasOwnProperty includes indexOf join lastIndexOf localeCompare normalize padEnd padStart repeat startsWith substr substring trim(Start|End)?":
    primitive,
  "to(Fixed|Precision|JSON|(Locale)?(Lower|Upper)Case|(ISO|UTC|Locale)?(Date|Time)?String) get(UTC)?(Time|Date|Day|FullYear|Hours|Minutes|Month|(Millis|S)econds)":
    primitive,
  // A `Decimal` cannot be modified, so it counts as a primitive.
  "plus minus times dividedBy round compare equals": primitive,
  "subtract since until total negated abs startOfDay with(Calendar|PlainTime|TimeZone) to(Temporal)?Instant toZonedDateTime(ISO)? toPlain(Date|Time|DateTime|YearMonth|MonthDay)":
    primitive,
  "split digest": making("list"),
  // The array of a single match has further fields, which plain data cannot hold.
  match: (_heap, { make, args: [given = []] }) => [
    make(given.length === 1 && given[0]!.is("pattern") ? "list" : "instance"),
  ],
  test: matching,
  exec: after(matching, making("instance")),
  "replace replaceAll": after((heap, call) => callBack(heap, call, 1), primitive),
  "at get": element,
  "subarray valueOf": receiver,
  toReversed: copy,
  slice: (heap, call) => {
    heap.viewOf(call.self, call.make("list"));
    return copy(heap, call);
  },
  // An iterator that outlives the call has state.
  "entries keys values matchAll": (heap, { make, self }) =>
    heap.isLoading ? [heap.foreign] : heap.filled(make("data"), heap.read(self)),
  "concat with toSpliced": (heap, call) =>
    listOf(heap, call, ...call.args, heap.read(union(call.self, ...call.args))),
  flat: (heap, call) => listOf(heap, call, heap.read(heap.within(call.self))),
  "every some find(Last)?Index": after(forElements, primitive),
  "find findLast": after(forElements, element),
  filter: after(forElements, copy),
  forEach: after(
    (heap, call) => callBack(heap, call, 0, heap.read(call.self), heap.read(call.self), call.self),
    primitive,
  ),
  map: (heap, call) => listOf(heap, call, forElements(heap, call)),
  flatMap: (heap, call) => {
    const results = forElements(heap, call);
    return listOf(heap, call, results, heap.read(results));
  },
  "reduce reduceRight": (heap, call) => {
    const [elements, { fields }] = [heap.read(call.self), call.make("pattern")];
    const total = heap.add(
      fields,
      "total",
      call.args.length === 2 ? call.args[1] : union(elements, call.args[1] ?? []),
    );
    return heap.add(fields, "total", callBack(heap, call, 0, total, elements, [], call.self));
  },
  toSorted: after(comparing, copy),
  sort: after(comparing, changing),
  "push unshift": writing(primitive),
  "add fill set": writing(receiver),
  "pop shift": after(changing, element),
  splice: writing(copy),
  next: writing((heap, { make, self }) => heap.filled(make("record"), heap.read(self))),
  "reverse copyWithin update": changing,
  [writers]: after(changing, primitive),
});

/** Unknown code may call the functions that it gets. An outer one that it returns is probably a wrapper of them. */
function callUnknown(heap: Heap, call: Call): Value {
  const given = union(call.self, ...call.args);
  const [result, functions] = [heap.escape(given), given.filter(({ invoke }) => invoke)];
  if (heap.isLoading) return union(result, functions);
  for (const { invoke } of functions) invoke!({ ...call, self: result, args: [result] });
  return result;
}

export function callValue(heap: Heap, callee: Value, call: Call, isNew = false): Value {
  const callOne = (thing: Thing): Value => {
    if (thing.name === "Set" || thing.name === "Map")
      heap.comparesArguments ||= heap.within(call.args.flat()).some(({ isArgument }) => isArgument);
    if (thing.is("builtIn"))
      return (functionNamed((isNew ? "new:" : "") + thing.name) ?? callUnknown)(heap, { ...call, self: [] });
    if (thing.invoke !== undefined && !isNew) return thing.invoke(call);
    for (const each of call.args) heap.compare(each, [heap.result], "call");
    // An instance is unknown, but the methods of its class still show what it does.
    return union(callUnknown(heap, call), isNew && heap.isLoading ? [thing] : []);
  };
  return union(...(callee.length === 0 ? [heap.foreign] : callee).map(callOne));
}

function isDuration(args: readonly Value[]): boolean {
  const [first, ...others] = args.flat();
  const names = first?.is("record") && others.length === 0 ? [...first.fields.keys()] : [];
  const written = names.filter((name) => name !== undefined);
  return written.length > 0 && written.every((name) => durationUnits.test(name));
}

export function callMethod(heap: Heap, name: string | undefined, call: Call): Value {
  const model = name === undefined ? undefined : methodNamed(name);
  const known = call.self.filter((thing) => heap.hasKnownMethods(thing) && !thing.is("record"));
  const others = call.self.filter((thing) => !known.includes(thing));
  if (model === undefined) return callValue(heap, heap.read(call.self, name), call);
  // Temporal's `add` returns a new value. A Set or a moment is modified by it, so its effect on a field is unknown.
  if (name === "add" && call.self.length === 0) return [];
  if (name === "add" && isDuration(call.args)) return callUnknown(heap, call);
  const elements = heap
    .within(call.self)
    .filter((thing) => !(thing.is("row", "part") && call.self.includes(thing)));
  if (lookups.test(name!)) heap.compare(call.args[0] ?? [], union(elements, heap.read(known)));
  // Data cannot be called, so a method of a known object is the built-in one, or a function that known code has put there.
  const isCallable = (thing: Thing): boolean => !heap.hasKnownMethods(thing);
  const own = union(
    heap.read(others, name),
    ...known.map(({ fields }) => [
      ...(fields.get(name) ?? []),
      ...[...(fields.get(undefined) ?? [])].filter(({ invoke }) => invoke),
    ]),
  ).filter(isCallable);
  if (others.length > 0 && others.length === call.self.length && others.every((thing) => thing.is("builtIn")))
    return callValue(heap, own, call);
  // The name shows what an unknown method does, unless it is arithmetic, as in `math.add(a, b)`.
  const isWriter =
    writingMethods.test(name!) &&
    !(name === "add" && call.args.length > 1) &&
    !own.some(({ invoke }) => invoke);
  const self = isWriter || name === "valueOf" ? call.self : known;
  return union(model(heap, { ...call, self }), own.length === 0 ? [] : callValue(heap, own, call));
}
