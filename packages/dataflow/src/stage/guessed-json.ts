/** Handles the outputs that get the rows of a guessed JSON input, whose user has declared nothing and expects them unchanged. */
import {
  FanfoldError,
  type GuessedSpec,
  guessCall,
  hasLateFields,
  type InputSpec,
  isDateObject,
  isDateType,
  isLiteral,
  leavesOf,
  type WriterSpec,
  warnJob,
  withGuessCalls,
} from "@fanfold/job";
import { functionsOf, kindOf, type PipelineSteps, type Step, typesOfAll } from "@fanfold/planner";
import type { Operator } from "../codegen/row-code.js";

type Output = PipelineSteps["outputs"][number];

/** Returns a step and those that its rows come from, as far back as they pass the test. */
function stepsUpTo({ steps }: PipelineSteps, id: number, passes: (step: Step) => boolean): readonly Step[] {
  const found = new Set([steps[id]!].filter(passes));
  for (const step of found) {
    const isFilter = step.type === "joinOn" && (step.kind === "semi" || step.kind === "anti");
    for (const input of isFilter ? [step.of] : kindOf(step).inputs(step))
      if (passes(steps[input]!)) found.add(steps[input]!);
  }
  return [...found];
}

function keepsRows({ mayHaveLateFields }: Step): boolean {
  return mayHaveLateFields === true;
}

function guessesOf({ sources }: PipelineSteps, steps: readonly Step[]): readonly GuessedSpec[] {
  const readers = steps.flatMap((step) => (step.type === "input" ? sources[step.source]!.reader : []));
  return readers.filter(hasLateFields).map(({ guessed }) => guessed);
}

function isPlainJson({ writer, sink, isWrittenByCalls }: Output): boolean {
  return writer.kind === "jsonLines" && writer.dates === undefined && sink === undefined && !isWrittenByCalls;
}

/** Returns an output's writer, which keeps the days and the long numbers that are copied from JSON to JSON. */
export function copyingWriter(pipeline: PipelineSteps, output: Output): WriterSpec {
  const writer = withCopiedDays(pipeline, output);
  if (writer.kind !== "jsonLines" || writer.bigints !== undefined || !isPlainJson(output)) return writer;
  const isCopy = stepsUpTo(pipeline, output.of, () => true).every((step) => {
    if (step.type !== "input")
      return kindOf(step).rows?.fields !== "new" && kindOf(step).aggregators === undefined;
    const { reader } = pipeline.sources[step.source]!;
    return hasLateFields(reader) || (reader.kind === "jsonLines" && reader.fields === undefined);
  });
  return isCopy ? { ...writer, bigints: "number" } : writer;
}

function withCopiedDays(pipeline: PipelineSteps, output: Output): WriterSpec {
  const { writer, of } = output;
  if (!isPlainJson(output)) return writer;
  const days = guessesOf(
    pipeline,
    stepsUpTo(pipeline, of, (step) => kindOf(step).aggregators === undefined),
  )
    .flatMap(({ sampled }) => sampled!)
    .flatMap(({ name, type }) => (type === "date" ? name : []));
  const types = days.length === 0 ? undefined : typesOfAll(pipeline, "named")[of];
  const columns = [...new Set(days)]
    .filter((name) => types!.get(name)?.type === "date" && !writer.folders?.names.includes(name))
    .map((name) => ({ name, type: "date", isPlanned: true, isMinimum: true }) as const);
  return columns.length === 0 ? writer : ({ ...writer, dates: { columns } } as WriterSpec);
}

/** The texts from which the reader has made Dates, with their times then. */
const timeTexts = new WeakMap<object, readonly [text: string, time: number]>();

/** Days and times in UTC mean the same in the form that a JSON output gives them. */
const usualTime = /^\d{4}-\d\d-\d\d(?:T.*(?:Z|\+00:?(?:00)?))?$/;

/** Whether the Dates that the reader makes arrive at the end of these steps, because none stores its rows. */
function keepDates(steps: readonly Step[]): boolean {
  return steps.every(({ type }) =>
    /^(?:input|filter|withFields|drop|rename|check|sample|split|branch)$/.test(type),
  );
}

/** Returns the reader of an input step, which knows what becomes of its rows. */
export function watchedReader(pipeline: PipelineSteps, input: Extract<Step, { type: "input" }>): InputSpec {
  const { reader } = pipeline.sources[input.source]!;
  if (!hasLateFields(reader)) return reader;
  const compared = pipeline.steps
    .flatMap(functionsOf)
    .flatMap((f) => pipeline.code.usesOf(f)?.uses ?? [])
    .flatMap(({ field, operation }) => (/^[-<>]/.test(operation) ? field : []));
  const copied = reader.guessed.isUnsaved ? undefined : copyOfInput(pipeline, input);
  return { ...reader, guessed: { ...reader.guessed, compared, ...(copied && { copied }) } };
}

function copyOfInput(pipeline: PipelineSteps, input: Step): GuessedSpec["copied"] {
  const all = pipeline.outputs
    .map((output) => ({ output, steps: stepsUpTo(pipeline, output.of, keepsRows) }))
    .filter(({ steps }) => steps.includes(input));
  const copies = all.filter(({ output }) => isPlainJson(output)).map(({ steps }) => steps);
  if (copies.length === 0) return undefined;
  const stored = copies.filter((steps) => !keepDates(steps));
  const unsaid = new Set(
    stored.flatMap((steps) =>
      [...steps[0]!.schema!.keys()].filter(
        (name) => !steps.some((step) => step.type === "withFields" && step.fields.includes(name)),
      ),
    ),
  );
  return {
    // Other formats need all columns in each row, and for `distinct` an absent field equals null.
    keepsAbsence: copies.length === all.length && !pipeline.steps.some(({ type }) => type === "distinct"),
    onTime(time, text, field) {
      if (stored.length < copies.length) timeTexts.set(time, [text, time.getTime()]);
      if (unsaid.has(field) && !usualTime.test(text) && unsaid.delete(field))
        warnJob({
          code: "OUTPUT_FORM",
          topic: "rewritten JSON",
          text: `The output has the field "${field}" in ISO 8601 and UTC, where the input has ${JSON.stringify(text)}, because a step has stored its rows. To keep JSON values as they are, give from() the reader jsonLines().`,
        });
    },
  };
}

/** No guess makes a Date that lies deeper. */
const depthMax = 8;

/** Returns a value with the texts of the input in place of its unchanged Dates. */
function withTimeTexts(value: object, skipped?: readonly string[], depth = 0): unknown {
  if (isDateObject(value)) {
    const read = timeTexts.get(value);
    return read?.[1] === value.getTime() ? read[0] : value;
  }
  if (depth > depthMax || !(Array.isArray(value) || isLiteral(value))) return value;
  let copy: Record<string, unknown> | undefined;
  for (const name in value) {
    const part: unknown = value[name as never];
    if (typeof part !== "object" || part === null || skipped?.includes(name)) continue;
    const kept = withTimeTexts(part, undefined, depth + 1);
    if (kept === part) continue;
    copy ??= (Array.isArray(value) ? [...value] : { ...value }) as Record<string, unknown>;
    copy[name] = kept;
  }
  return copy ?? value;
}

/** Wraps an output, to give a copy of JSON the texts of its times, and to refuse a late field that the header of a CSV file lacks. */
export function watchingGuessedRows(pipeline: PipelineSteps, name: string, next: Operator): Operator {
  const output = pipeline.outputs.find((each) => each.name === name);
  if (output === undefined) return next;
  const steps = stepsUpTo(pipeline, output.of, keepsRows);
  if (steps.length === 0) return next;
  const leaves = guessesOf(pipeline, steps).flatMap(({ sampled }) => sampled!.flatMap(leavesOf));
  if (
    isPlainJson(output) &&
    keepDates(steps) &&
    leaves.some(({ type }) => isDateType(type)) &&
    guessesOf(pipeline, steps).every(({ isUnsaved }) => !isUnsaved)
  )
    return { push: (row) => next.push(withTimeTexts(row as object, output.writer.folders?.names)) };
  const see = watcherOf(pipeline, output, steps);
  if (see === undefined) return next;
  return {
    push(row) {
      see(row as object);
      next.push(row);
    },
    generate(row, code) {
      code.line(`${code.bind(see)}(${row.code});`);
      code.pass(next, row);
    },
  };
}

function watcherOf(
  pipeline: PipelineSteps,
  output: Output,
  steps: readonly Step[],
): ((row: object) => void) | undefined {
  const [{ writer }, { schema, mayHaveMoreFields }] = [output, steps[0]!];
  if (writer.kind !== "csv" || writer.columns !== undefined || mayHaveMoreFields) return undefined;
  return (row) => {
    const names = Object.keys(row);
    if (names.length <= schema!.size) return;
    const late = names.filter((field) => !schema!.has(field));
    const [only, other] = guessesOf(pipeline, steps);
    const call = guessCall({ fields: Object.fromEntries(late.map((field) => [field, "json?"])) });
    throw new FanfoldError(
      "JOB_INVALID",
      `The CSV header has no column for the field ${JSON.stringify(late[0])}, which the first rows of the input lack. Read the input with ${other ? call : withGuessCalls(call, only?.given)}, choose the columns with select(), or save JSON or Parquet.`,
      { details: { retry: "never" } },
    );
  };
}
