/** Handles the outputs that get the rows of a guessed JSON input, whose user has declared nothing and expects them unchanged. */
import {
  FanfoldError,
  type GuessedSpec,
  guessCall,
  hasLateFields,
  type InputSpec,
  type WriterSpec,
  warnJob,
  withGuessCalls,
} from "@fanfold/job";
import { kindOf, type PipelineSteps, type Step, typesOfAll } from "@fanfold/planner";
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

/** Returns an output's writer, which writes the days that are copied from JSON to JSON as days. */
export function withCopiedDays(pipeline: PipelineSteps, output: Output): WriterSpec {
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

/** The rows that a JSON output would rewrite, with the difference. A filter may still drop them. */
const rewrittenRows = new WeakMap<object, string>();

/** Whether the objects that the reader makes arrive at the end of these steps. */
function onlyFilter({ sources }: PipelineSteps, steps: readonly Step[]): boolean {
  return steps.every(
    (step) =>
      step.type === "filter" || (step.type === "input" && !("folders" in sources[step.source]!.reader)),
  );
}

function warnOfRewrite(difference: string): void {
  warnJob({
    code: "VALUE_CHANGED",
    topic: "rewritten JSON",
    text: `The output has the field ${difference}, because the types were guessed. To keep JSON values as they are, give from() the reader jsonLines().`,
  });
}

/** Returns the reader of an input step. It reports the values that a JSON output would rewrite. */
export function watchedReader(pipeline: PipelineSteps, input: Extract<Step, { type: "input" }>): InputSpec {
  const { reader } = pipeline.sources[input.source]!;
  if (!hasLateFields(reader) || reader.guessed.isUnsaved) return reader;
  const copies = pipeline.outputs
    .filter(isPlainJson)
    .map(({ of }) => stepsUpTo(pipeline, of, keepsRows))
    .filter((steps) => steps.includes(input));
  if (copies.length === 0) return reader;
  const isCopied = (name: string, steps: readonly Step[]): boolean =>
    steps[0]!.schema!.has(name) &&
    !steps.some((step) => step.type === "withFields" && step.fields.includes(name));
  const isFollowed = copies.every((steps) => onlyFilter(pipeline, steps));
  const copied: GuessedSpec["copied"] = {
    names: reader.guessed
      .sampled!.map(({ name }) => name)
      .filter((name) => copies.some((steps) => isCopied(name, steps))),
    onRewrite: (row, difference) =>
      isFollowed ? rewrittenRows.set(row, difference) : warnOfRewrite(difference),
  };
  return { ...reader, guessed: { ...reader.guessed, copied } };
}

/** Wraps an output, to warn about a row that JSON rewrites, and to refuse a late field that the header of a CSV file lacks. */
export function watchingGuessedRows(pipeline: PipelineSteps, name: string, next: Operator): Operator {
  const output = pipeline.outputs.find((each) => each.name === name);
  const see = output && watcherOf(pipeline, output);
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

function watcherOf(pipeline: PipelineSteps, output: Output): ((row: object) => void) | undefined {
  const steps = stepsUpTo(pipeline, output.of, keepsRows);
  if (steps.length === 0) return undefined;
  if (isPlainJson(output) && onlyFilter(pipeline, steps))
    return (row) => {
      if (rewrittenRows.has(row)) warnOfRewrite(rewrittenRows.get(row)!);
    };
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
