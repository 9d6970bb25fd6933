/** Sorts the names that users call into the sections of the reference. */
import { calledNames, describedElsewhere } from "./called-names.js";
import type { Declaration } from "./exported-names.js";
import { levelsOf } from "./levels.js";
import type { PublicName } from "./public-names.js";

export interface Section {
  readonly heading: string;
  readonly entries: readonly PublicName[];
  /** Every entry must have an example, which a test checks. */
  readonly needsExamples: boolean;
}

/** The interfaces whose methods are the steps of a pipeline. */
export const stepInterfaces: readonly string[] = ["Rows", "Keyed", "Input", "Value", "PlanTools", "Runnable"];

/** Functions are sorted by their return type, so a new one needs no entry here. */
const byReturnType: readonly (readonly [heading: string, type: RegExp])[] = [
  ["Aggregators", /^(Aggregator|Combiner|SumOf|Record<\w+, Aggregator)</],
  ["Window functions", /^WindowFunction</],
  ["Readers, writers and sources", /^(Reader<|Source<|Writer\b)/],
];

export function sectionsOf(all: readonly PublicName[]): readonly Section[] {
  const called = calledNames(new Map(all.map(({ name, declarations }) => [name, declarations])));
  const listed = all
    .filter(({ name }) => called.has(name) && !describedElsewhere.has(name) && !stepInterfaces.includes(name))
    .map((entry) => ({ ...entry, declarations: called.get(entry.name) ?? [] }))
    .sort((a, b) => a.name.localeCompare(b.name, "en"));
  const section = (heading: string, needsExamples: boolean): Section => ({
    heading,
    entries: listed.filter((entry) => headingOf(entry) === heading),
    needsExamples,
  });
  const steps = stepsOf(all);
  return [
    { heading: "Pipeline steps", entries: steps.filter((step) => !isLowerLevel(step)), needsExamples: true },
    ...byReturnType.map(([heading]) => section(heading, true)),
    ...[...new Set(all.map(({ module }) => module))].map((module) => section(moduleHeading(module), false)),
    { heading: "Lower-level steps", entries: steps.filter(isLowerLevel), needsExamples: true },
    section("Lower-level functions", false),
    section("Options and results", false),
  ];
}

/** Returns one entry per method, such as `Rows.map`. Methods without a docstring only narrow an inherited one. */
export function stepsOf(all: readonly PublicName[]): readonly PublicName[] {
  return stepInterfaces.flatMap((owner) => {
    const members = all.find(({ name }) => name === owner)?.declarations[0]?.members;
    if (members === undefined) throw new Error(`${owner} is not exported`);
    const methods = members.flatMap(({ name, method }) => (method === undefined ? [] : [{ name, method }]));
    const documented = new Set(methods.filter(({ method }) => method.docs !== "").map(({ name }) => name));
    return [...documented]
      .map((name) => ({
        name: `${owner}.${name}`,
        module: "fanfold",
        declarations: methods.filter((each) => each.name === name).map(({ method }) => method),
      }))
      .sort((a, b) => a.name.localeCompare(b.name, "en"));
  });
}

function isLowerLevel(entry: PublicName): boolean {
  return levelsOf(entry).includes("lower level");
}

function headingOf(entry: PublicName): string {
  if (isLowerLevel(entry)) return "Lower-level functions";
  const { module, declarations } = entry;
  const [first] = declarations;
  if (first?.kind === "interface") return "Options and results";
  const found = byReturnType.find(([, type]) => first !== undefined && type.test(returnTypeOf(first)));
  return module === "fanfold" && found !== undefined ? found[0] : moduleHeading(module);
}

/** A function such as `inFolders` returns a type parameter, which stands for its constraint. */
function returnTypeOf({ text, returnType }: Declaration): string {
  const isName = /^\w+$/.test(returnType);
  return (isName && new RegExp(`\\b${returnType} extends (.*)`).exec(text)?.[1]) || returnType;
}

function moduleHeading(module: string): string {
  return module === "fanfold" ? "Defining and running jobs" : `Module \`${module}\``;
}
