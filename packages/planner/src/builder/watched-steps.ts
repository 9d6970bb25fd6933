/**
 * Prepares the warnings about steps that are wrong only for some values: `last` of rows without an order is sound while the values of
 * a group are the same. So the tasks watch for those values.
 */
import {
  type Aggregator,
  type AggregatorPart,
  composed,
  copyOf,
  hashOf,
  isComposition,
  isMissing,
  partsWithin,
  type Warning,
  warnJob,
} from "@fanfold/job";
import { noDecisions } from "../decisions.js";
import { nameOf, type PipelineSteps, type Step } from "../pipeline-steps.js";
import { type LostOrder, lossWithin, type RowOrder, rowOrders } from "../row-order.js";
import { type Fields, fieldsReturnedBy, unionOf } from "../source/function-fields.js";
import { TopFunctions } from "../source/syntax-tree.js";
import { fieldsOfCondition, isFilter } from "../steps/join-on.js";
import { kindOf, sidesOf } from "../steps/known-steps.js";

type AnyAggregator = Aggregator<unknown, unknown>;
type Change = (part: AggregatorPart) => AnyAggregator;

export function withWatchedSteps(pipeline: PipelineSteps): PipelineSteps {
  const orders = rowOrders(pipeline);
  const warnings: Warning[] = [];
  let wanted: ReturnType<typeof wantedFields> | undefined;
  const steps = pipeline.steps.map((step, id): Step => {
    if (!("of" in step)) return step;
    const loss = lossBefore(step, orders[step.of]!, pipeline);
    const fields = (): Fields => {
      wanted ??= wantedFields(pipeline);
      return wanted(id);
    };
    const watch =
      (result?: string): Change =>
      ({ by }) => {
        if (loss === undefined || (result !== undefined && fields()?.has(result) === false)) return by;
        if (by.kind === "collect" && loss.sort !== undefined)
          warnings.push(orderWarning(step, loss, "collects lists in an arbitrary order"));
        if (by.kind !== "first" && by.kind !== "last") return by;
        const effect = `takes an arbitrary one of a group's different values with ${by.kind}()`;
        return watchingValues(by, orderWarning(step, loss, effect));
      };
    if (step.type === "limit" && loss?.sort !== undefined && fields()?.size !== 0)
      return { ...step, ifFull: orderWarning(step, loss, "keeps arbitrary rows") };
    if (
      step.type === "distinctOn" &&
      loss !== undefined &&
      !(fields() && [...fields()!].every((field) => step.by.includes(field)))
    )
      return {
        ...step,
        compared: fields(),
        ifRowsDiffer: orderWarning(step, loss, "keeps an arbitrary one of a group's different rows"),
      };
    if (step.type === "groupBy")
      return { ...step, aggregators: step.aggregators.map((by, n) => changed(by, watch(step.results[n]))) };
    // The engine drops the later values of a plain `first()` without calling it.
    if (step.type === "reduce" || step.type === "total")
      return step.by.kind === "first" ? step : { ...step, by: changed(step.by, watch()) };
    if (step.type !== "window") return step;
    return {
      ...step,
      computed: step.computed.map((each, n) =>
        "by" in each ? { ...each, by: changed(each.by, watch(step.fields[n])) } : each,
      ),
    };
  });
  return { ...pipeline, steps, warnings: [...pipeline.warnings, ...warnings] };
}

/** Returns how the order was lost within the groups of a step that has no order of its own. */
function lossBefore(step: Step, order: RowOrder, { steps }: PipelineSteps): LostOrder | undefined {
  if (step.type === "window" || step.type === "distinctOn")
    return step.order.length > 0 ? undefined : lossWithin(order, step.by);
  if (step.type !== "reduce") return lossWithin(order, step.type === "groupBy" ? step.fields : []);
  let keyed = steps[step.of]!;
  while (keyed.type !== "keyBy" && "of" in keyed) keyed = steps[keyed.of]!;
  const key = keyed.type === "keyBy" ? keyed.key : [];
  const keys = typeof key === "function" ? fieldsReturnedBy(key) : [key].flat();
  return lossWithin(
    order,
    keys.filter((name) => name !== undefined),
  );
}

/** Returns the fields of a step's rows that can reach a result, as for pruning. */
function wantedFields(pipeline: PipelineSteps): (id: number) => Fields {
  const { steps, outputs, verdicts } = pipeline;
  const wanted = new Map<number, Fields>(
    [...outputs.map(({ of }) => of), ...verdicts].map((id) => [id, undefined]),
  );
  const want = (id: number, fields: Fields): void =>
    void wanted.set(id, wanted.has(id) ? unionOf(wanted.get(id), fields) : fields);
  const place = { steps, decided: noDecisions, top: new TopFunctions(""), isInInputOrder: () => true };
  for (const [id, step] of [...steps.entries()].reverse()) {
    if (!wanted.has(id)) continue;
    const isListed = step.type === "drop" && !step.mayHaveMoreFields && !step.mayHaveLateFields;
    if (isListed && step.schema !== undefined) wanted.set(id, wanted.get(id) ?? new Set(step.schema.keys()));
    for (const side of Object.values(sidesOf(step))) want(side, undefined);
    if (step.type === "joinOn") {
      const tested = fieldsOfCondition(step, place.top);
      want(step.of, tested && unionOf(wanted.get(id), new Set([...step.left, ...tested[0]])));
      want(
        step.other,
        tested &&
          unionOf(isFilter(step.kind) ? new Set() : wanted.get(id), new Set([...step.right, ...tested[1]])),
      );
    } else
      for (const input of kindOf(step).inputs(step))
        want(input, kindOf(step).uses?.(step, wanted.get(id), { ...place, id }));
  }
  return (id) => wanted.get(id);
}

function named(step: Step): string {
  return `"${nameOf(step)!.replace(/#\d+/g, "")}"`;
}

function orderWarning(step: Step, { lostBy, sort }: LostOrder, effect: string): Warning {
  const order = sort === undefined ? "the order of the rows" : `the sort ${named(sort)}`;
  const other = step.type === "distinctOn" ? ", or give it an order" : "";
  return {
    code: "ORDER_LOST",
    text: `The step ${named(step)} ${effect}, because ${named(lostBy)} does not keep ${order}. Sort the rows just before it${other}.`,
  };
}

function changed(by: AnyAggregator, change: Change): AnyAggregator {
  if (!partsWithin(by).some((part) => /^(?:first|last|collect)$/.test(part.by.kind))) return by;
  const ofPart = (part: AggregatorPart): AnyAggregator =>
    part.by.chosen ? part.by.chosen.with(changed(part.by.inner!, change)) : change(part);
  if (!isComposition(by)) return ofPart({ field: undefined, by });
  const parts = by.parts.map((part) => ({ ...part, by: ofPart(part) }));
  return { ...by, ...composed(parts, by.resultOf) };
}

/** Returns a `first` or `last` that also notes whether the values differ. */
function watchingValues(by: AnyAggregator, ifDiffer: Warning): AnyAggregator {
  type State = readonly [value: unknown, doDiffer: boolean] | undefined;
  const isFirst = by.kind === "first";
  const merge = (state: State, later: State): State => {
    if (state === undefined || later === undefined) return state ?? later;
    return [(isFirst ? state : later)[0], state[1] || later[1] || !areSame(state[0], later[0])];
  };
  return {
    ...by,
    add(state: State, value: unknown): State {
      if (state === undefined) return [copyOf(value), false];
      if (isFirst) return state[1] || areSame(state[0], value) ? state : [state[0], true];
      return [copyOf(value), state[1] || !areSame(state[0], value)];
    },
    merge,
    finish(state: State) {
      if (state?.[1]) warnJob(ifDiffer);
      return state?.[0];
    },
  };
}

function areSame(a: unknown, b: unknown): boolean {
  if (a === b || Object.is(a, b)) return true;
  if (isMissing(a) || isMissing(b)) return isMissing(a) && isMissing(b);
  return typeof a === "object" && typeof b === "object" && hashOf(a, 0) === hashOf(b, 0);
}
