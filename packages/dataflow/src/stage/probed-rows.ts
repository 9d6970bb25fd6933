import { type Fields, fieldsReadBy, type PipelineSteps, pathOf, type Traps, trapsOf } from "@fanfold/planner";
import type { Observer } from "../checks/observer.js";
import { ReadProbe, type Search, searchFor } from "../checks/read-probe.js";
import { ValueProbe } from "../checks/value-probe.js";
import type { Operator } from "../codegen/row-code.js";

function watchesOf(pipeline: PipelineSteps, of: number): { searches: Search[]; values: Traps["values"] } {
  const { reads, values, named } = trapsOf(pipeline);
  const searches = reads.flatMap((read) => [
    ...read.origins.flatMap((each) =>
      each.of === of && !each.hasColumns ? searchFor(read, each.field, true) : [],
    ),
    ...(read.of === of ? [searchFor(read, read.field, false)] : []),
  ]);
  for (const each of named) if (each.of === of) searches.push(searchFor(each.key, each.field, true));
  // A join shows its pairs to a probe of its own.
  return { searches, values: values.filter((each) => each.of === of && each.step !== of) };
}

export function isProbed(pipeline: PipelineSteps, of: number): boolean {
  const { searches, values } = watchesOf(pipeline, of);
  return searches.length + values.length > 0;
}

/** Shows the rows of the step `of` to the probes of its traps, if it has any, before `next` can change them. */
export function probingRows(
  next: Operator,
  place: { pipeline: PipelineSteps; of: number; observer: Observer; isCut(): boolean },
): Operator {
  const { searches, values } = watchesOf(place.pipeline, place.of);
  if (searches.length + values.length === 0) return next;
  const [ofReads, ofValues] = [
    new ReadProbe(place, searches),
    new ValueProbe(place.pipeline, values, place.observer),
  ];
  const before =
    (take: Operator["push"]): Operator["push"] =>
    (row) => {
      if (ofReads.isOpen) ofReads.see(row);
      if (ofValues.isOpen && ofValues.isDue()) ofValues.see(row);
      take(row);
    };
  const fieldsOf = (
    fields: readonly string[],
    { f }: { readonly f?: Traps["reads"][number]["f"] },
  ): readonly string[] => [...fields.map((field) => pathOf(field)[0]!), ...((f && fieldsReadBy(f)) ?? [])];
  const searched: Fields = new Set(searches.flatMap(({ path, read }) => fieldsOf([path[0]!], read ?? {})));
  const watched: Fields = new Set(values.flatMap((trap) => fieldsOf(trap.fields, trap)));
  return {
    ...next,
    push: before(next.push),
    pushOwn: next.pushOwn && before(next.pushOwn),
    generate(row, code) {
      const [a, b] = [code.bind(ofReads), code.bind(ofValues)];
      const partOf = (fields: Fields): string => (row.cells ? code.part(row, fields) : row.code);
      if (searches.length > 0) code.line(`if (${a}.isOpen) ${a}.see(${partOf(searched)});`);
      if (values.length > 0) code.line(`if (${b}.isOpen && ${b}.isDue()) ${b}.see(${partOf(watched)});`);
      code.pass(next, row);
    },
  };
}
