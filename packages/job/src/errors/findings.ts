/**
 * Derives a job's warnings and errors from the observations of its tasks.
 *
 * One task cannot know that no row has a field, or that the keys of a join have different types. So tasks
 * report counts, which are added up per stage and checked here. The scheduler and all other runners of a plan
 * call these functions.
 */

import type { KeyType } from "../values/key-order.js";
import type { TimeKind } from "../values/temporal.js";
import type { WarningCode } from "../warning-codes.js";
import { type Warning, withCode } from "../warning-list.js";
import type { ErrorReport } from "./fanfold-error.js";
import { nearestField } from "./option-names.js";
import { areComparable, type DigestType, digestTypes } from "./upgrade-findings.js";

interface Lack {
  readonly field: string;
  /** The fields that the rows have, and the one that was probably meant. */
  readonly others: readonly string[];
  readonly meant?: string | undefined;
}

/** A fact that a task reports about its data. `step` is the text that names the step in a message. */
export type Observation = { readonly step: string } & (
  | {
      /**
       * A task has seen keys of a certain type. The type `long` is a bigint beyond 2^53, which JSON readers return
       * among ordinary numbers. For `groups`, a text counts only if it spells another type. Earlier workers report `group`.
       */
      readonly type: "keys";
      readonly use: "join" | "sort" | "group" | "groups";
      /** The position in a tuple; -1 for the key itself. */
      readonly position: number;
      readonly keyType: KeyType | TimeKind | "long" | "numeral" | "truth" | "date";
    }
  /** Rows of a join were paired by a key that is or contains `null`. */
  | { readonly type: "nullMatches" }
  /** An outer join of rows whose fields the plan does not know has given a row with a match, or one without. */
  | { readonly type: "matched" | "unmatched" }
  /** A file lacks these declared optional columns, and has these undeclared ones. */
  | { readonly type: "header"; readonly absent: readonly string[]; readonly others: readonly string[] }
  /** No file of a task had this column. The warning is due unless another task `has` it. */
  | { readonly type: "absent"; readonly field: string; readonly code: WarningCode; readonly text: string }
  /**
   * A task has seen a row with this field. If an aggregator takes a function instead of a field, `field` names the
   * aggregator, such as `sum()`. With `isAll`, it has seen all fields that the step asks for.
   */
  | { readonly type: "has"; readonly field: string; readonly isAll?: true }
  /**
   * No row of a task had the field. `others` lists the fields of the task's first row, and is absent if an
   * aggregator takes a function instead of a field.
   */
  | {
      readonly type: "lacks";
      readonly field: string;
      readonly others?: readonly string[];
      readonly isError: boolean;
      /** Set if the rows come from an outer join. */
      readonly isSparse?: true;
      /** The earlier steps whose rows may have the field, which `key` identifies there. */
      readonly origins?: readonly string[];
      readonly key?: string;
    }
  /** A function has read the field that `field` identifies, from rows that lack it. `step` begins the message. */
  | (Lack & {
      readonly type: "read";
      /** The steps whose rows must all lack it, and the one whose rows the function gets. */
      readonly origins: readonly string[];
      readonly of: string;
      /** The code that is due without a near name, if any. */
      readonly code?: WarningCode | undefined;
    })
  /** No row of a task at this origin had the field of a `read`. */
  | (Lack & { readonly type: "without"; readonly isPartial?: true })
  /** For rows that another stage computes too: their count, the sum of their hashes, and that of the skipped records. */
  | { readonly type: "rows" | DigestType | "skips"; readonly id: number }
  /** The sum of the hashes of some `fields` of those rows. If two stages agree on it, other differences are harmless. */
  | { readonly type: "shared"; readonly id: number; readonly fields: string }
);

/** How often each observation was made, keyed by the observation's JSON text. */
export type Observed = Readonly<Record<string, number>>;

/** The summed observations of one finished stage. */
export interface ObservedStage {
  readonly observed: Iterable<readonly [string, number]>;
  /**
   * For each partition, the number of tasks that it was split among. `hashes` cover a sample of each task's
   * rows, so they are comparable only between stages that were split in the same way.
   */
  readonly pieces?: readonly number[] | undefined;
}

type Counted<T extends Observation["type"]> = Observation & { readonly type: T; readonly count: number };

function countedOf<T extends Observation["type"]>({ observed }: ObservedStage, type: T): Counted<T>[] {
  const all = [...observed].map(([text, count]) => ({ ...(JSON.parse(text) as Observation), count }));
  // When a task is rerun, its earlier counts are subtracted, which can leave a zero.
  return all.filter((each): each is Counted<T> => each.type === type && (each.count > 0 || type === "rows"));
}

/** Returns the warnings of a finished stage. All rounds of a loop produce the same warning texts. */
export function warningsOfStage(
  stage: ObservedStage,
  others: () => readonly ObservedStage[],
  hasSkips: boolean,
): readonly Warning[] {
  const differing = digestTypes(hasSkips).flatMap((type) => differingStep(stage, others, type) ?? []);
  const changed = differing.slice(0, 1).map(notDeterministic);
  const nulls = countedOf(stage, "nullMatches").map(
    ({ step }) =>
      `${step} pairs rows whose key is or contains null; in SQL such keys match nothing. Drop them with filter(), or use joinOn().`,
  );
  const lacking = lackingEverywhere(stage, others).filter(
    (each) => !each.isError && !(each.isSparse && mayBeUnmatched(each, [stage, ...others()])),
  );
  const absent = lackingFields(stage, "absent").sort((a, b) => (a.text < b.text ? -1 : 1));
  return [
    ...withCode("TYPES_MIXED", mixedKeys(stage)),
    ...withCode("JOIN_AMBIGUOUS", nulls),
    ...withCode("NOT_DETERMINISTIC", changed),
    ...withCode("COLUMN_MISSING", renamedColumns(stage)),
    ...withCode("FIELD_MISSING", lacking.map(lackText)),
    ...lackingReads(stage, others),
    ...absent.filter(({ field }, n) => absent.findIndex((other) => other.field === field) === n),
  ].map(({ code, text }) => ({ code, text: text.replace(/#\d+(?=["/])/g, "") }));
}

/** Returns the error that a finished stage reveals, alone or in comparison with other finished stages. */
export function errorOfStage(
  stage: ObservedStage,
  others: () => readonly ObservedStage[],
  hasSkips: boolean,
): ErrorReport | undefined {
  const lacking = lackingEverywhere(stage, others).find(({ isError }) => isError);
  if (lacking !== undefined)
    return { code: "USER_CODE_FAILED", message: lackText(lacking), details: { field: lacking.field } };
  const step = hasSkips ? undefined : differingStep(stage, others, "rows");
  if (step === undefined) return undefined;
  return { code: "JOB_FAILED", message: notDeterministic(step), details: { reason: "notDeterministic" } };
}

/** Returns a step that another stage also computed, but with a different row count or different hashes. */
function differingStep(
  stage: ObservedStage,
  others: () => readonly ObservedStage[],
  type: "rows" | DigestType,
): string | undefined {
  const own = countedOf(stage, type);
  for (const other of own.length === 0 ? [] : others()) {
    if (type !== "rows" && !areComparable(type, [stage, other], countedOf)) continue;
    const theirs = countedOf(other, type);
    const differing = own.find(
      ({ id, count }) =>
        theirs.some((each) => each.id === id && differ(each.count, count)) &&
        !differ(skipsOf(stage, id), skipsOf(other, id)) &&
        !(type === "digest" && agreeOnShared(stage, other, id)),
    );
    if (differing !== undefined) return differing.step;
  }
  return undefined;
}

function agreeOnShared(stage: ObservedStage, other: ObservedStage, id: number): boolean {
  const [own, theirs] = [stage, other].map((each) => countedOf(each, "shared").find((sum) => sum.id === id));
  return own !== undefined && own.fields === theirs?.fields && !differ(own.count, theirs.count);
}

/** Each task sums its hashes in 32 bits. */
function differ(a: number, b: number): boolean {
  return (a - b) % 2 ** 32 !== 0;
}

/** Stages that have skipped different records have different rows. */
function skipsOf(stage: ObservedStage, id: number): number {
  return countedOf(stage, "skips").find((each) => each.id === id)?.count ?? 0;
}

function notDeterministic(step: string): string {
  return `${step} is not deterministic: two stages computed its rows, and got different ones. Add persist() after it, so that they are computed once. If a resume has changed its code, repeat it with --from.`;
}

function lackingFields<T extends "lacks" | "absent">(stage: ObservedStage, type: T): Counted<T>[] {
  const present = countedOf(stage, "has");
  return countedOf(stage, type).filter(
    (each) =>
      !present.some(
        (has) => has.step === each.step && "field" in each && (has.isAll || has.field === each.field),
      ),
  );
}

/** Whether a row at one of these steps has the field, or may have it because a limit has left it unread. */
function mayHave(
  stages: readonly ObservedStage[],
  places: readonly string[],
  key: string,
  isPartial = false,
): boolean {
  return stages.some(
    (stage) =>
      countedOf(stage, "has").some((has) => places.includes(has.step) && (has.isAll || has.field === key)) ||
      (isPartial && countedOf(stage, "without").some((each) => each.field === key && each.isPartial)),
  );
}

function lackingEverywhere(stage: ObservedStage, others: () => readonly ObservedStage[]): Counted<"lacks">[] {
  return lackingFields(stage, "lacks").filter(
    ({ origins, key, field, others: names = [] }) =>
      origins === undefined || !mayHave([stage, ...others()], origins, key!, !nearestField(field, names)),
  );
}

function lackingReads(stage: ObservedStage, others: () => readonly ObservedStage[]): readonly Warning[] {
  const reads = countedOf(stage, "read");
  const stages = reads.length === 0 ? [] : [stage, ...others()];
  const lacks = stages.flatMap((each) => countedOf(each, "without"));
  const texts = reads.flatMap((read): Warning[] => {
    const { step, field, origins, of } = read;
    if (mayHave(stages, [of, ...origins], field)) return [];
    const own = lacks.filter((each) => each.field === field);
    const [meant] = [read, ...own].flatMap((each) => each.meant ?? []).sort();
    const isSure =
      origins.every((origin) => own.some((each) => each.step === origin)) &&
      !own.some((each) => each.isPartial);
    const code = meant === undefined ? isSure && read.code : "FIELD_MISSING";
    const names = [...new Set([...own, read].flatMap((each) => each.others))];
    return code ? [{ code, text: `${step} ${fieldAdvice(names, meant)}` }] : [];
  });
  return texts.filter(({ text }, n) => texts.findIndex((other) => other.text === text) === n);
}

/** Continues a message about a field that a function reads, and that its rows lack. */
export function fieldAdvice(
  names: readonly string[],
  meant: string | undefined,
  mayBeOptional = true,
): string {
  if (meant !== undefined) return `Did you mean ${JSON.stringify(meant)}?`;
  const shown = names.slice(0, fieldsShownMax).map((name) => JSON.stringify(name));
  const known =
    names.length === 0 ? "" : `They have ${shown.join(", ")}${names.length > fieldsShownMax ? ", …" : "."} `;
  return `${known}Correct the name${mayBeOptional ? " or, if the field is optional, give it a default with ??" : ", or declare or keep the field"}.`;
}

/** A column seems renamed if the files without it have another, which those with it lack. */
function renamedColumns(stage: ObservedStage): readonly string[] {
  const headers = countedOf(stage, "header");
  return [...new Set(headers.flatMap(({ absent }) => absent))].sort().flatMap((field) => {
    const having = headers.filter(({ absent }) => !absent.includes(field));
    const [name] = headers
      .flatMap(({ others }) => others)
      .filter((other) => !having.some(({ others }) => others.includes(other)))
      .sort();
    if (having.length === 0 || name === undefined) return [];
    return `Some files lack the column ${JSON.stringify(field)}, and only those have ${JSON.stringify(name)}. If it was renamed, declare both, and combine them with withFields().`;
  });
}

/** If a join has found no match at all, its rows cannot show which fields the other side has. */
function mayBeUnmatched({ field, others = [] }: Counted<"lacks">, stages: readonly ObservedStage[]): boolean {
  const joinsWith = (type: "matched" | "unmatched"): readonly string[] =>
    stages.flatMap((stage) => countedOf(stage, type).map(({ step }) => step));
  const matched = joinsWith("matched");
  return (
    nearestField(field, others) === undefined &&
    joinsWith("unmatched").some((step) => !matched.includes(step))
  );
}

function lackText({ step, field, others }: Counted<"lacks">): string {
  const outcome = step === "split" ? "all rows get the same share" : "they were skipped";
  if (others === undefined)
    return `${step}: all values of ${field} are undefined, so ${outcome}. Is the name of a field misspelled?`;
  return `${step}: ${noSuchField(field, others)}`;
}

/** The maximum number of field names in a message. */
export const fieldsShownMax = 12;

/** Returns a sentence about a field that rows lack, with the name that was probably meant. */
export function noSuchField(field: string, fields: readonly string[]): string {
  const meant = nearestField(field, fields);
  const shown = fields.slice(0, fieldsShownMax).map((name) => JSON.stringify(name));
  const known =
    shown.length === 0
      ? "they have no fields."
      : `they have ${shown.join(", ")}${fields.length > fieldsShownMax ? ", …" : "."}`;
  return `the rows have no field ${JSON.stringify(field)}; ${meant === undefined ? known : `did you mean ${JSON.stringify(meant)}?`}`;
}

const consequences = {
  join: "never match",
  sort: "are sorted by type before value",
  group: "are in different groups",
  groups: "are in different groups",
} as const;

/** Key types that can represent the same id or day, so that a mixture of them is rarely intended. */
const confusable: readonly string[] = [
  "Decimal",
  "boolean",
  "number",
  "bigint",
  "Date",
  "string",
  "PlainDate",
  "Instant",
  "PlainDateTime",
  "ZonedDateTime",
];

/** The types of keys that can stand for one value, each beginning with the text that spells it. */
const families: readonly (readonly string[])[] = [
  ["numeral", "number", "bigint", "Decimal"],
  ["truth", "boolean"],
  ["date", "Date", "PlainDate", "Instant", "PlainDateTime", "ZonedDateTime"],
];

function typesOfOneValue(seen: ReadonlySet<string>): readonly string[] {
  const own = families.map((family) =>
    family.flatMap((type, n) => (!seen.has(type) ? [] : n === 0 ? "string" : type)),
  );
  return own.find((types) => types.length > 1) ?? [];
}

function mixedKeys(stage: ObservedStage): readonly string[] {
  const keys = countedOf(stage, "keys");
  const texts = keys.map(({ step, use, position }) => {
    const seen = new Set(
      keys.filter((each) => each.step === step && each.position === position).map(({ keyType }) => keyType),
    );
    if (seen.has("long") && !seen.has("number")) seen.add("bigint");
    // A tuple never matches a single value.
    const types = (use === "groups" ? typesOfOneValue(seen) : [...seen])
      .filter((type) => confusable.includes(type) || (type === "tuple" && use === "join"))
      .sort();
    if (types.length < 2) return "";
    const where = position < 0 ? "" : ` in part ${position + 1}`;
    // Steps that treat numbers and bigints alike report only numbers.
    const example = types.includes("bigint")
      ? '1, 1n and "1" are three'
      : types.every((type) => /Date|Instant/.test(type))
        ? "equal times of two classes are"
        : '1 and "1" are';
    return `${step} has keys of types ${types.join(" and ")}${where}, which ${consequences[use]}: ${example} different keys. Convert the keys to one type.`;
  });
  return [...new Set(texts)].filter((text) => text !== "");
}
