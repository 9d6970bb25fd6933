/**
 * Computes operators and built-in functions on constants, for `plan-constants.ts`. Each is the same on every machine, so
 * none reads the clock or uses the local time zone. `undefined` means that a result is not known.
 */
import { isDateObject, timeKindOf } from "@fanfold/job";

/**
 * Matches a date, or a time with a zone. Other texts mean a time in the local zone, which may differ between
 * the client and the workers.
 */
const absoluteTime = /^\d{4}-\d\d-\d\d(?:T[\d:.]+(?:Z|[+-]\d\d:\d\d))?$/;

export function dateOf(value: unknown): Date | undefined {
  const isKnown =
    typeof value === "number" ||
    isDateObject(value) ||
    (typeof value === "string" && absoluteTime.test(value));
  return isKnown ? new Date(value) : undefined;
}

/** A Date does not qualify, because its text depends on the time zone. */
export function isScalar(value: unknown): value is string | number {
  return typeof value === "string" || typeof value === "number";
}

/** Converts a constant as `Temporal.Instant.from` or `Temporal.PlainDate.from` does, and as their other functions do with an argument. */
export function temporalFrom(kind: "Instant" | "PlainDate", value: unknown): unknown {
  if (typeof value !== "string" && timeKindOf(value) === undefined) return undefined;
  try {
    return Temporal[kind].from(value as string);
  } catch {
    return undefined;
  }
}

export function computed(operator: string, left: unknown, right: unknown): unknown {
  if (operator === "+")
    return isScalar(left) && isScalar(right) ? (left as string) + (right as string) : undefined;
  const [a, b] = [left, right].map((each) => (isDateObject(each) ? each.getTime() : each));
  if (typeof a !== "number" || typeof b !== "number") return undefined;
  return { "-": a - b, "*": a * b, "/": a / b, "%": a % b }[operator];
}

const globalFunctions = new Map<string, (...given: never[]) => unknown>([
  ["Number", Number],
  ["String", String],
  ["Math.floor", Math.floor],
  ["Date.UTC", Date["UTC"]],
  ["Date.parse", (text: unknown) => (typeof text === "string" ? dateOf(text)?.getTime() : undefined)],
]);

/** @param name such as `Date.parse` */
export function resultOfGlobal(name: string, given: readonly unknown[]): unknown {
  return given.every(isScalar) ? globalFunctions.get(name)?.(...(given as never[])) : undefined;
}

const textMethods =
  /^(?:slice|substring|substr|split|replace|replaceAll|padStart|trim|to(?:Lower|Upper)Case)$/;
const dateMethods = /^(?:getTime|toISOString|toJSON|getUTC[A-Z]\w+)$/;
const dateSetters = /^(?:setTime|setUTC[A-Z]\w+)$/;

/** @param mayModify whether the receiver may change, because nothing but the evaluation refers to it */
export function resultOfMethod(
  receiver: unknown,
  name: string,
  given: readonly unknown[],
  mayModify: boolean,
): unknown {
  const isKnown =
    typeof receiver === "string"
      ? textMethods.test(name)
      : isDateObject(receiver) && (dateMethods.test(name) || (mayModify && dateSetters.test(name)));
  if (!isKnown || !given.every((each) => isScalar(each) || each instanceof RegExp)) return undefined;
  try {
    // A subclass of Date may have other methods.
    const methods: object = typeof receiver === "string" ? String.prototype : Date["prototype"];
    const method = Reflect.get(Object(receiver), name);
    return method === Reflect.get(methods, name) ? Reflect.apply(method, receiver, given) : undefined;
  } catch {
    return undefined;
  }
}
