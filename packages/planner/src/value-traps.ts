/**
 * Finds the operations that JavaScript accepts in silence although the types of their operands make them wrong. The plan judges
 * those whose types it knows, and the tasks judge the others by their values.
 */
import {
  asDate,
  Decimal,
  decimalDigitsMax,
  guessCall,
  hashOf,
  isDateObject,
  isDateType,
  isDayObject,
  isExactTime,
  isTemporal,
  type Warning,
  withGuessCalls,
} from "@fanfold/job";
import { type FieldUse, type FieldUses, type Literal, literalOf, pathOf } from "./effects/field-uses.js";
import { isTest, needOf, shownField } from "./missing-fields.js";
import type { TracedRows, TracedType } from "./traced-rows.js";

/** As an operand, `object` is a new `Date`. As the kind of a field, it is a list or a struct. */
type Kind = Literal | "day" | "Date" | "Temporal" | "Decimal" | "object";

/** A warning for a value that shows the mistake, `true` for one that fits it, `false` for one that does not, or undefined. */
export type Verdict = Warning | boolean | undefined;

/** Returns the function, if it has no effects and may therefore be called again. */
export type Recall = () => ((row: unknown) => unknown) | undefined;

export interface ValueTrap {
  readonly fields: readonly string[];
  /** Returns the judge of one task. It gets a value of each field. */
  open(): (values: readonly unknown[], row: unknown) => Verdict;
}

const texts: readonly Kind[] = ["text", "date", "numeral", "truth"];
const objects: readonly Kind[] = ["day", "Date", "Temporal", "Decimal", "object"];
const allKinds: readonly Kind[] = ["number", "bigint", "boolean", ...texts, ...objects];

/** The kinds that can stand for the same value, but are never identical. */
const twins: Partial<Record<Kind, readonly Kind[]>> = {
  number: ["bigint", "numeral"],
  bigint: ["number", "numeral"],
  numeral: ["number", "bigint"],
  boolean: ["truth"],
  truth: ["boolean"],
};

/** A field that is certain to have one type is never identical to these either. */
const strangers: Partial<Record<Kind, readonly Kind[]>> = {
  number: ["boolean", "date"],
  boolean: ["number", "numeral", "text"],
};

const nouns: Partial<Record<Kind, string>> = { number: "a number", bigint: "a bigint", boolean: "a boolean" };
const nounOf = (kind: Kind): string => nouns[kind] ?? "a text";

function kindOfValue(value: unknown): Kind | undefined {
  if (typeof value !== "object" || value === null) return literalOf(value);
  if (isDateObject(value)) return isDayObject(value) ? "day" : "Date";
  return isTemporal(value) ? "Temporal" : value instanceof Decimal ? "Decimal" : "object";
}

/** Returns the kinds that the values of a field can have. */
function kindsOf(given: TracedType | undefined): readonly Kind[] {
  if (given === undefined || given.nested?.kind === "json") return allKinds;
  const { type, origin } = given;
  if (given.elements ?? given.nested) return ["object"];
  if (given.isDecimal || given.isTemporal) return [given.isDecimal ? "Decimal" : "Temporal"];
  if (isDateType(type)) return [type === "date" ? "day" : "Date"];
  if (type === "string") return texts;
  if (isExactTime(type)) return [];
  // JSON may have other types after its sample.
  if (origin === undefined || type === "any" || (origin.guess && origin.reader === "jsonLines"))
    return allKinds;
  if (type === "bigint" || type === "boolean") return [type];
  return /^(?:number|int|float)/.test(type) ? ["number"] : allKinds;
}

interface Site {
  readonly use: FieldUse;
  readonly type: TracedType | undefined;
  /** The other uses of the field in the function. */
  readonly all: readonly FieldUse[];
  /** Whether the kind is that of the field's type, and not only of a value. */
  readonly isTyped: boolean;
}

function declaring({ origin }: TracedType = { type: "any" }, type: string): string {
  const call = origin?.guess && guessCall({ fields: { [origin.field]: type } });
  return call ? `, or read it with ${withGuessCalls(call, origin.guess!.given)}` : "";
}

function neverEqual({ use, type, all, isTyped }: Site, kind: Kind, other: Kind): Warning | undefined {
  const isLiteral = typeof use.operand === "string";
  const isNeverNumber = type?.type === "string" && texts.includes(kind) && other === "number";
  const isStranger = isLiteral && (isNeverNumber || (isTyped && strangers[kind]?.includes(other)));
  if (!twins[kind]?.includes(other) && !isStranger) return undefined;
  // As in `paid === true || paid === "true"`.
  const fits = (each: unknown): boolean =>
    each === kind || (texts.includes(kind) && texts.includes(each as Kind));
  if (all.some(({ operation, operand }) => operation === "===" && fits(operand))) return undefined;
  const partner = typeof use.operand === "object" ? `${shownField(use.operand.field)}, ` : "";
  const isBigint = [kind, other].sort().join() === "bigint,number";
  const remedy = isBigint
    ? "Convert both with Number()"
    : `Convert one of them${texts.includes(other) ? declaring(type, "string?") : ""}`;
  return {
    code: isBigint ? "BIGINT_AS_NUMBER" : "TYPES_MIXED",
    text: `compares ${shownField(use.field)} with ${partner}${nounOf(other)}, but it is ${nounOf(kind)}, which is never equal to one. ${remedy}.`,
  };
}

function dateAsText({ use, type }: Site, kind: Kind, other: Kind): Warning | undefined {
  const field = shownField(use.field);
  const warning = (text: string): Warning => ({
    code: "DATE_AS_TEXT",
    text: `compares ${field} with ${text}.`,
  });
  const isDate = typeof use.operand === "object" ? other === "day" || other === "Date" : other === "object";
  if (kind === "date" && isDate && use.operation === "<")
    return warning(
      "a Date, but it is a text, which is never before or after one. Convert it with new Date()",
    );
  // For a Temporal value the other comparisons throw, and a day is `==` to its text.
  const missing = { Temporal: /^===$/, day: /^(?:===|<)$/, Date: /^(?:===?|<)$/ }[kind as string];
  if (!missing?.test(use.operation) || (other !== "date" && other !== "numeral")) return undefined;
  return warning(
    kind === "Temporal"
      ? "a text, but it is a Temporal value, which is never identical to one. Use equals(), which takes a text too"
      : `a text, but it is a Date, which is never equal to, before or after one. Compare it with a Date, as in >= new Date("2024-02-01")${declaring(type, "string?")}`,
  );
}

function textAsNumber(site: Site, kind: Kind, other: Kind): Warning | undefined {
  const { use, type } = site;
  const isField = typeof use.operand === "object";
  const isWrong =
    use.operation === "+"
      ? other === "number" || (isField && other === "numeral")
      : use.operation === "<" && isField && other === "numeral";
  return kind === "numeral" && isWrong && !isDeclaredText(type) ? textWarning(site) : undefined;
}

function textWarning({ use, type }: Site): Warning {
  const effect = use.operation === "+" ? "+ joins them" : '"980" is above "5440"';
  return {
    code: "TEXT_AS_NUMBER",
    text: `computes with ${shownField(use.field)}, whose numbers are texts, so ${effect}. Convert them with Number()${declaring(type, "number?")}.`,
  };
}

export function isDeclaredText(type: TracedType | undefined): boolean {
  return type?.type === "string" && type.origin !== undefined && type.origin.guess === undefined;
}

function identityWarning({ field, operand }: FieldUse, kind: Kind): Warning {
  const fields = [field, typeof operand === "object" ? operand.field : []].flat().sort().map(shownField);
  const [noun, advice] =
    kind === "object"
      ? ["a list or an object", "Compare their parts"]
      : kind === "Decimal" || kind === "Temporal"
        ? [kind === "Decimal" ? "a Decimal" : "a Temporal value", "Use a.equals(b)"]
        : ["a Date", "Compare a.getTime() with b.getTime()"];
  return {
    code: "OBJECTS_COMPARED",
    text: `compares ${fields.join(" with ")} by identity, so even equal values differ: ${noun} is equal only to itself. ${advice}.`,
  };
}

const asksValue =
  /^(?:convert|call|-|\.(?:getTime|valueOf|equals|compare|to(?:ISOString|JSON|String)|every|join))$/;

function objectsCompared({ use, type, all, isTyped }: Site, kind: Kind, other: Kind): Warning | undefined {
  // A function that also asks for the value uses `===` as a shortcut, or for missing values.
  if (
    !/^===?$/.test(use.operation) ||
    !objects.includes(kind) ||
    all.some(({ operation }) => asksValue.test(operation))
  )
    return undefined;
  // The type of a sum includes the number 0, so TypeScript asks for that test.
  const isNumber = other === "number" && !type?.type.startsWith(`decimal(${decimalDigitsMax},`);
  const isValue =
    isTyped && use.operation === "===" && (isNumber || (other === "numeral" && kind === "Decimal"));
  return objects.includes(other) || isValue ? identityWarning(use, kind) : undefined;
}

function mistakeOf(site: Site, kind: Kind, other: Kind): Warning | undefined {
  const { field, operation, operand } = site.use;
  if (
    operation === "/" &&
    site.isTyped &&
    kind === "bigint" &&
    other === "bigint" &&
    typeof operand === "object"
  )
    return {
      code: "DATA_UNUSUAL",
      text: `divides the bigints ${[field, operand.field].sort().map(shownField).join(" and ")}, which drops the fraction. Use Number() on both.`,
    };
  return (
    (operation === "===" ? neverEqual(site, kind, other) : undefined) ??
    dateAsText(site, kind, other) ??
    textAsNumber(site, kind, other) ??
    objectsCompared(site, kind, other)
  );
}

/** Returns the mistakes that the types prove, and the traps that tasks must watch. */
export function valueTraps(
  { uses }: FieldUses,
  { types }: TracedRows,
  recall: Recall,
): readonly (Warning | ValueTrap)[] {
  return uses.flatMap((use): readonly (Warning | ValueTrap)[] => {
    const { field, operation, operand } = use;
    const fields = [field, typeof operand === "object" ? operand.field : []].flat();
    const all = uses.filter((each) => fields.includes(each.field));
    if (operation === "null") return nullTrap(field, types.get(field), all, recall);
    if (operand === undefined || !/^(?:===?|[<+/])$/.test(operation)) return [];
    // A function that asks for the type handles several.
    if (all.some((each) => /^(?:typeof|instanceof)$/.test(each.operation))) return [];
    const type = types.get(field);
    const kinds = kindsOf(type);
    if (operand === "outer") return recallTrap({ use, type, all, isTyped: false }, kinds, recall);
    if (operation === "<" && operand === "numeral" && kinds.includes("numeral"))
      return thresholdTrap({ use, type, all, isTyped: false }, recall);
    const others =
      typeof operand === "object"
        ? kindsOf(types.get(operand.field))
        : [operand === "side" ? "object" : operand];
    const site = { use, type, all, isTyped: kinds.length === 1 && others.length === 1 };
    if (operand === "side" && operation !== "===") return [];
    const found = kinds.flatMap((kind) => others.flatMap((other) => mistakeOf(site, kind, other) ?? []));
    if (site.isTyped) return found.length > 0 ? found : markTrap(site, kinds[0]!);
    return found.length === 0
      ? []
      : [{ fields, open: () => (values) => verdictOn(site, values, others[0]!) }];
  });
}

function verdictOn(site: Site, values: readonly unknown[], operand: Kind): Verdict {
  const kinds = values.map(kindOfValue);
  if (kinds.includes(undefined)) return undefined;
  const [kind, other = operand] = kinds as [Kind, Kind?];
  const [a, b] = values as [string, string];
  const mistake = mistakeOf(site, kind, other);
  // A word among numbers shows nothing.
  if (mistake === undefined)
    return kind === "text" && (site.use.operation === "===" || a.length < 5) ? undefined : false;
  if (mistake.code === "OBJECTS_COMPARED") return areConfused(values) ? mistake : undefined;
  if (mistake.code !== "TEXT_AS_NUMBER") return mistake;
  // Codes with leading zeros are joined on purpose.
  if (site.use.operation === "+") return values.some((value) => /^0\d/.test(String(value))) ? false : mistake;
  return a < b === Number(a) < Number(b) || mistake;
}

/** A program may mean the identity of its own objects, so those count only if they look the same. */
function areConfused(values: readonly unknown[]): boolean {
  const [a, b] = values;
  if (a === b) return false;
  if (values.every((value) => kindOfValue(value) !== "object")) return true;
  return values.length === 1 || (Array.isArray(a) === Array.isArray(b) && hashOf(a, 0) === hashOf(b, 0));
}

function ifUndefined(field: string, warning: Warning): ValueTrap {
  const judge = (_values: unknown, row: unknown): Verdict => {
    // A getter could tell that it is asked once more.
    const own = Object.getOwnPropertyDescriptor(Object(row), field);
    return (own ? "value" in own && own.value === undefined : !(field in Object(row))) ? warning : undefined;
  };
  return { fields: [field], open: () => judge };
}

/** Watches a test such as `row.age !== "NA"`, whose cells the guess has turned into missing values. */
function markTrap({ use, type, all }: Site, kind: Kind): readonly ValueTrap[] {
  if (kind !== "number" || use.operand !== "text" || !/^===?$/.test(use.operation) || !type?.origin?.guess)
    return [];
  const text = `compares ${shownField(use.field)} with a text, but it is a number, or undefined for a cell such as NA. Compare it with undefined.`;
  return all.some(isTest) ? [] : [ifUndefined(use.field, { code: "TYPES_MIXED", text })];
}

/** Watches `row.age !== null` on a field whose reader gives `undefined` instead. */
function nullTrap(
  field: string,
  type: TracedType | undefined,
  all: readonly FieldUse[],
  recall: Recall,
): readonly ValueTrap[] {
  // Each comparison with null counts as a test too.
  const hasOtherTest = all.filter(isTest).length > all.filter(({ operation }) => operation === "null").length;
  if (hasOtherTest || type?.origin === undefined || (type.origin.guess && type.origin.reader === "jsonLines"))
    return [];
  const text = `compares ${shownField(field)} with null, but its missing values are undefined. Use == null or != null, which know both.`;
  const [f, { fields, open }] = [recall(), ifUndefined(field, { code: "TYPES_MIXED", text })];
  // The rest of the function may treat a missing value rightly all the same.
  const judge = (values: readonly unknown[], row: unknown): Verdict => {
    const warning = open()(values, row);
    try {
      return warning &&
        (!f || String(resultsOf(f, row, field, null)) !== String(resultsOf(f, row, field, undefined)))
        ? warning
        : undefined;
    } catch {
      return undefined;
    }
  };
  return [{ fields, open: () => judge }];
}

/** Watches the arithmetic of a function whose results are added up. */
export function nanTraps(all: FieldUses): readonly ValueTrap[] {
  const fields = all.uses.flatMap(({ field, operation }) => (/^[-+*/]$/.test(operation) ? field : []));
  return [...new Set(fields)].flatMap((field) => {
    if (pathOf(field).length > 1 || !all.certain.has(field) || needOf(field, all) !== "needed") return [];
    const text = `computes with ${shownField(field)}, which some rows lack, so its result would be NaN. Give it a default with ??, or drop those rows with filter().`;
    const { fields: own, open } = ifUndefined(field, { code: "NULL_AMBIGUOUS", text });
    return {
      fields: own,
      open() {
        // A field that no row has is reported as such.
        let [hasValue, warning]: [boolean, Verdict] = [false, undefined];
        return (values: readonly unknown[], row: unknown): Verdict => {
          hasValue ||= values[0] !== undefined;
          warning ??= open()(values, row);
          return hasValue ? warning : undefined;
        };
      },
    };
  });
}

/** Watches `row.salary > "90000"`, which is right for numbers, and for codes of equal length. */
function thresholdTrap(site: Site, recall: Recall): readonly ValueTrap[] {
  const { use, type, all } = site;
  const f = recall();
  const isOnlyCompared = all.every((each) => each.operation === "<" || isTest(each));
  const judge = ([value]: readonly unknown[], row: unknown): Verdict => {
    const kind = kindOfValue(value);
    if (kind !== "numeral") return kind && (dateAsText(site, kind, "numeral") ?? false);
    if (!f || !isOnlyCompared || isDeclaredText(type) || pathOf(use.field).length > 1) return false;
    const resultWith = (given: unknown): string => String(resultsOf(f, row, use.field, given));
    try {
      return resultWith(value) === resultWith(Number(value)) || textWarning(site);
    } catch {
      return false;
    }
  };
  return [{ fields: [use.field], open: () => judge }];
}

/** Watches a comparison with a variable of unknown type. The function is asked whether a value of another type would match it. */
function recallTrap(site: Site, kinds: readonly Kind[], recall: Recall): readonly ValueTrap[] {
  const { use, type } = site;
  const isDeclared = type?.origin !== undefined && !type.origin.guess;
  const canDiffer = (kind: Kind): boolean =>
    /^(?:day|Date|Temporal|bigint)$/.test(kind) ||
    (!isDeclared && (use.operation === "===" || kind === "date"));
  const f =
    /^(?:===?|<)$/.test(use.operation) && kinds.some(canDiffer) && pathOf(use.field).length === 1 && recall();
  if (!f) return [];
  const judge = ([value]: readonly unknown[], row: unknown): Verdict => {
    const kind = kindOfValue(value);
    if (kind === undefined) return undefined;
    const resultsWith = (given: unknown): readonly unknown[] => resultsOf(f, row, use.field, given);
    try {
      // Against a value of another type, a comparison gives what it gives for NaN.
      const [blank, own] = [resultsWith(Number.NaN), resultsWith(value)];
      const isBlank = (part: unknown, n: number): boolean => Object.is(part, blank[n]);
      for (const [other, twin] of twinsOf(value, kind)) {
        const mistake = mistakeOf(site, kind, other);
        if (mistake && resultsWith(twin).some((part, n) => isBlank(own[n], n) && !isBlank(part, n)))
          return mistake;
      }
      return kind === "text" || !own.every(isBlank) ? false : undefined;
    } catch {
      return false;
    }
  };
  return [{ fields: [use.field], open: () => judge }];
}

/** Returns the scalars that a function gives if a field has this value. A copy of the field shows nothing, and is left out. */
function resultsOf(
  f: (row: unknown) => unknown,
  row: unknown,
  field: string,
  given: unknown,
): readonly unknown[] {
  const result = f({ ...(row as object), [field]: given });
  const parts = typeof result === "object" ? Object.values(result ?? {}) : [result];
  return parts.map((part) => (typeof part === "object" || Object.is(part, given) ? undefined : part));
}

function twinsOf(value: unknown, kind: Kind): readonly (readonly [Kind, unknown])[] {
  if (kind === "number")
    return [
      ["numeral", String(value)],
      ...(Number.isInteger(value) ? [["bigint", BigInt(value as number)] as const] : []),
    ];
  if (kind === "bigint" || kind === "numeral") return [["number", Number(value)]];
  if (kind === "date") return [["object", new Date(value as string)]];
  const date = kind === "Temporal" ? undefined : asDate(value);
  const text = kind === "Temporal" ? String(value) : date?.toISOString().replace("T00:00:00.000Z", "");
  return text === undefined ? [] : [["date", text]];
}
