/**
 * Finds the helpers and constants that a function of a script uses, so that its checks see what they would see in a job's bundle.
 * Only the inspector can read the variables of a closure. It is used within this thread, and opens no port.
 */
import type { Runtime, Session } from "node:inspector";
import { isDateObject } from "@fanfold/job";
import { type Helpers, literalOf, outerNamesOf } from "@fanfold/planner";

type AnyFunction = (...given: never) => unknown;

interface Closure {
  readonly script: string;
  /** The variables of each enclosing scope, from the inside out. */
  readonly scopes: readonly Readonly<Record<string, unknown>>[];
}

const helpersMax = 30;
const elementsMax = 1_000;
const slotName = "fanfold.inspected";
const slotCode = `globalThis[Symbol.for("${slotName}")]`;

export function helpersOf(f: AnyFunction): Helpers {
  if (outerNames(f).length === 0 || !process.features.inspector) return {};
  const session = new (process.getBuiltinModule("node:inspector").Session)();
  try {
    session.connect();
    const closures = new Map<AnyFunction, Closure>();
    const closure = (each: AnyFunction): Closure =>
      closures.getOrInsertComputed(each, () => closureOf(each, session));
    const moduleWith = (follows: (helper: AnyFunction) => boolean): string | undefined => {
      const declared = declarationsFor(f, { closure, follows, left: helpersMax }, []);
      return declared === "" ? undefined : `${declared}(${textOf(f)});`;
    };
    return {
      own: moduleWith((helper) => closure(helper).script === closure(f).script),
      whole: moduleWith(() => true),
    };
  } catch {
    // Node's permissions or a test runner's sandbox may hide the inspector.
    return {};
  } finally {
    session.disconnect();
    Reflect.deleteProperty(globalThis, Symbol.for(slotName));
  }
}

function textOf(f: AnyFunction): string {
  return Function.prototype.toString.call(f);
}

function outerNames(f: AnyFunction): readonly string[] {
  return (outerNamesOf(textOf(f))?.used ?? []).filter((name) => !Object.hasOwn(builtIns, name));
}

const builtIns = { Array, Boolean, Date, JSON, Math, Number, Object, String, undefined };

function closureOf(f: AnyFunction, session: Session): Closure {
  // A session in its own thread answers at once.
  const post = <T>(method: string, params: object): T => {
    let answer: unknown;
    session.post(method, params, (_error, given) => {
      answer = given;
    });
    return answer as T;
  };
  Reflect.set(globalThis, Symbol.for(slotName), f);
  const { objectId } = post<Runtime.EvaluateReturnType>("Runtime.evaluate", { expression: slotCode }).result;
  const { internalProperties } = post<Runtime.GetPropertiesReturnType>("Runtime.getProperties", {
    objectId,
    ownProperties: true,
  });
  const inner = (name: string): Runtime.RemoteObject =>
    internalProperties!.find((each) => each.name === name)!.value!;
  post("Runtime.callFunctionOn", {
    objectId: inner("[[Scopes]]").objectId,
    functionDeclaration: `function () { ${slotCode} = this; }`,
  });
  const all = Array.from<{ object: Record<string, unknown> }>(Reflect.get(globalThis, Symbol.for(slotName)));
  return {
    script: (inner("[[FunctionLocation]]").value as { scriptId: string }).scriptId,
    // The last one is the global object.
    scopes: all.slice(0, -1).map(({ object }) => object),
  };
}

interface Search {
  closure(f: AnyFunction): Closure;
  follows(helper: AnyFunction): boolean;
  left: number;
}

function declarationsFor(f: AnyFunction, search: Search, callers: readonly unknown[]): string {
  const codeOf = (value: unknown): string | undefined => {
    if (typeof value !== "function") return sampleCode(value);
    const helper = value as AnyFunction;
    const text = textOf(helper);
    const isExpression = /^(?:async\s+)?(?:function\b|\(|[\w$]+\s*=>)/.test(text) && outerNamesOf(text);
    if (!isExpression || [f, ...callers].includes(helper) || search.left-- <= 0 || !search.follows(helper))
      return undefined;
    return `(() => { ${declarationsFor(helper, search, [f, ...callers])}return (${text}); })()`;
  };
  return outerNames(f)
    .map((name) => {
      const code = codeOf(search.closure(f).scopes.find((scope) => Object.hasOwn(scope, name))?.[name]);
      return code === undefined ? "" : `let ${name} = ${code};\n`;
    })
    .join("");
}

/** Returns the code of a value of the same types. The checks need no more, and equal code is analyzed only once. */
function sampleCode(value: unknown): string | undefined {
  if (isDateObject(value)) return "new Date(0)";
  if (value instanceof Map) {
    const keys = sampleCode(value.keys().take(elementsMax).toArray());
    return keys && `new Map(${keys}.map((key) => [key, globalThis.unknown]))`;
  }
  if (!Array.isArray(value) && !(value instanceof Set)) return scalarCode(value);
  const codes = new Set(Iterator.from<unknown>(value).take(elementsMax).map(scalarCode));
  if (codes.size === 0 || codes.has(undefined)) return undefined;
  return Array.isArray(value) ? `[${[...codes]}]` : `new Set([${[...codes]}])`;
}

function scalarCode(value: unknown): string | undefined {
  const literal = literalOf(value);
  return literal && samples[literal];
}

const samples = {
  number: "1",
  bigint: "1n",
  boolean: "true",
  numeral: '"1"',
  truth: '"true"',
  date: '"a1"',
  text: '"a"',
};
