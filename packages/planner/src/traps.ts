/** Finds the mistakes in users' functions that JavaScript accepts in silence, and lists what the tasks must watch for the rest. */

import {
  atSite,
  fieldAdvice,
  fieldsTakenBy,
  nearestField,
  type Warning,
  type WarningCode,
} from "@fanfold/job";
import { noDecisions } from "./decisions.js";
import { cannot } from "./effects/effects.js";
import { type FieldUses, pathOf, rightField, type Takes } from "./effects/field-uses.js";
import { type Absence, absenceOf, isListed, type Origin } from "./field-origins.js";
import { instancesBefore, maskTrap } from "./masked-edits.js";
import {
  isAggregated,
  isPredicateOf,
  lackAmong,
  lackText,
  meantField,
  type Need,
  needOf,
  type Reading,
} from "./missing-fields.js";
import type { PipelineSteps, Step, StepOutput } from "./pipeline-steps.js";
import { shown } from "./schema.js";
import { fieldsReturnedBy } from "./source/function-fields.js";
import { declarationsOf, nameOf, nodesOf, TopFunctions, treeOf } from "./source/syntax-tree.js";
import { aboutStep } from "./step-lines.js";
import { functionsOf, kindOf } from "./steps/known-steps.js";
import { orderTrap } from "./text-order.js";
import { rowFunctionsOf, type TracedRows, tracedRows } from "./traced-rows.js";
import type { UserFunction } from "./user-function.js";
import { isDeclaredText, nanTraps, type Recall, type ValueTrap, valueTraps } from "./value-traps.js";

interface Placed {
  readonly step: number;
  /** The step whose rows are watched. It is `step` itself for the pairs of a join's condition. */
  readonly of: number;
  /** Set if the trap may call this function again. */
  readonly f?: UserFunction | undefined;
}

/** A function's read of a field that may be in no row. */
export interface FieldRead extends Placed, Absence {
  readonly field: string;
  readonly need: Need;
  /** Whether each row that reaches the step counts as a use of the field. */
  readonly isCertain: boolean;
  readonly isUnpacked: boolean;
  meantAmong(names: readonly string[]): string | undefined;
}

export interface Traps {
  /** The mistakes that the plan proves. */
  readonly warnings: Warning[];
  readonly reads: FieldRead[];
  readonly values: (ValueTrap & Placed)[];
  /** The fields that steps name, and that only the rows of an earlier step may have. Each step checks its own rows. */
  readonly named: (Origin & { readonly key: string })[];
}

/** Where else to look for a field that a step names. `true` if the plan knows that some rows have it. */
export type Elsewhere = true | { readonly key: string; readonly origins: readonly Origin[] };

const namedKey = (of: number, field: string): string => `named ${of} ${field}`;

export function elsewhereOf(pipeline: PipelineSteps, of: number, field: string): Elsewhere {
  const origins = searchOf(pipeline).otherOrigins(of, field);
  return origins === undefined || { key: namedKey(of, field), origins };
}

const found = new WeakMap<PipelineSteps, Search>();

function searchOf(pipeline: PipelineSteps): Search {
  return found.getOrInsertComputed(pipeline, () => new Search(pipeline));
}

export function trapsOf(pipeline: PipelineSteps): Traps {
  return searchOf(pipeline).traps;
}

/** Returns the beginning of the message about a read. */
export function textOfRead(pipeline: PipelineSteps, { step, field }: FieldRead): string {
  return aboutStep(pipeline, step, lackText(field));
}

/** Tells a task what it means if its files lack a column. */
export interface ColumnNeeds {
  /** The reads that the columns of its files decide. */
  readonly reads: readonly FieldRead[];
  /** The step of the input. */
  readonly of: number;
  /** Returns how the functions need a field that is not among `reads`. */
  needOf(field: string): Need;
}

export function columnNeeds(pipeline: PipelineSteps, of: number): ColumnNeeds {
  const reads = trapsOf(pipeline).reads.filter(({ origins }) =>
    origins.some((each) => each.of === of && each.hasColumns),
  );
  return { reads, of, needOf: () => "unknown" };
}

/** @param uses are those of the job's `map` */
export function columnNeedsOfJob(uses: () => FieldUses | undefined): ColumnNeeds {
  const need = (field: string, own = uses()): Need => (own === undefined ? "unknown" : needOf(field, own));
  return { reads: [], of: 0, needOf: need };
}

const noTop = new TopFunctions("");

const secondIsNoIndex =
  "uses the second argument of its function as an index, but that is the object of side values. To number the rows, use window() with rowNumber().";

class Search {
  readonly traps: Traps = { warnings: [], reads: [], values: [], named: [] };
  readonly #pipeline: PipelineSteps;
  readonly traced: readonly TracedRows[];

  constructor(pipeline: PipelineSteps) {
    this.#pipeline = pipeline;
    this.traced = tracedRows(pipeline);
    for (const [id, step] of pipeline.steps.entries()) {
      const [of] = kindOf(step).inputs(step);
      // The later rounds of a loop have the functions of the first.
      if (of === undefined || (step.round?.number ?? 1) > 1) continue;
      for (const f of rowFunctionsOf(step)) this.#searchFunction(f, id, of);
      if (step.type === "mapAsync" && step.policy.size !== undefined)
        this.#searchFunction(step.run, id, of, "batch");
      if (step.type === "joinOn" && step.where) this.#searchCondition(step, id);
      if (step.type === "union") this.#searchUnion(id, kindOf(step).inputs(step));
      this.#searchOrder(step, id);
      this.#searchNamed(step, id, of);
    }
    for (const output of pipeline.outputs) this.#searchTypes(output);
  }

  #warn(id: number, code: WarningCode, text: string): void {
    this.traps.warnings.push({ code, text: aboutStep(this.#pipeline, id, text) });
  }

  #add(all: readonly (Warning | ValueTrap)[], place: Placed): void {
    for (const each of all)
      if ("code" in each) this.#warn(place.step, each.code, each.text);
      else this.traps.values.push({ ...each, ...place });
  }

  #searchFunction(f: UserFunction, id: number, of: number, takes: Takes = "row"): void {
    const [step, code] = [this.#pipeline.steps[id]!, this.#pipeline.code.checked(f)];
    const uses = code.usesOf(f, takes);
    if (uses === undefined) return;
    const isPure = (): boolean => cannot(code.effectsOf(f, "all"), "acts", "modifies");
    const recall: Recall = () => (takes === "row" && f.length === 1 && isPure() ? (f as never) : undefined);
    const traps = [
      ...uses.mistakes,
      ...valueTraps(uses, this.traced[of]!, recall),
      ...(isAggregated(step, f) ? nanTraps(uses) : []),
    ];
    this.#add(traps, { step: id, of, f });
    if (
      uses.countsSecond &&
      takes === "row" &&
      !("side" in step && Object.keys(Object(step.side)).length > 0)
    )
      this.#warn(id, "ARGUMENT_MISREAD", secondIsNoIndex);
    const needsResult = step.type === "filter" || step.type === "withFields" || step.type === "map";
    if (
      needsResult &&
      returnsNothing(f) &&
      (step.type === "filter" || code.effectsOf(f, "all").acts === "cannot")
    )
      this.#warn(id, "ARGUMENT_MISREAD", "has a function with a block in braces, but without return.");
    // The second argument of an async step is its context.
    const sides = "side" in step && step.type !== "mapAsync" ? Object.keys(Object(step.side)) : [];
    for (const name of sides.length === 0
      ? []
      : sidesReadBy(f).filter((each) => !sides.includes(each) && !isBuiltIn(each)))
      this.#warn(
        id,
        "FIELD_MISSING",
        `reads the side value ${shown(name)}, but is given only ${sides.map(shown).join(", ")}.`,
      );
    for (const field of uses.row.fields.keys()) {
      // A value that is computed from the masked one reveals nothing.
      const isRead =
        uses.reads.has(field) || uses.certain.has(field) || uses.uses.some((use) => use.field === field);
      const origin = isRead ? undefined : instancesBefore(this.#pipeline, id, field);
      if (origin !== undefined) this.#add([maskTrap(field)], { step: id, of: origin });
    }
    this.#searchReads(
      { step: id, of, f },
      uses,
      this.#pipeline.code.checked(f, true).usesOf(f, takes) ?? uses,
      recall,
    );
  }

  /** @param whole follows the helpers in other files too. One may belong to a library, which asks any object for members, so only a near name counts there. */
  #searchReads(
    { step: id, of, f }: Placed & { f: UserFunction },
    uses: FieldUses,
    whole: FieldUses,
    recall: Recall,
  ): void {
    const step = this.#pipeline.steps[id]!;
    if (!uses.row.isComplete && !whole.row.isComplete) return;
    for (const field of new Set([...uses.reads, ...whole.reads])) {
      const absence = isBuiltIn(field) ? undefined : absenceOf(this.#pipeline, this.traced, of, field);
      if (absence === undefined) continue;
      const isOwn = uses.reads.has(field) && !this.#isShared(f, field, absence);
      const isAllowed =
        !isOwn || needOf(field, whole, absence.isUneven && isPredicateOf(step, f)) === "allowed";
      const need = isAllowed ? "allowed" : needOf(field, uses);
      const reading: Reading = { need, uses: whole, prefixes: this.#pipeline.prefixes ?? [] };
      if (!absence.isUneven && absence.origins.length === 0) {
        // A function with a name may serve other programs too.
        const isInline = (f.name === "" || step.type === "withFields") && String(f).includes(field);
        const warning = lackAmong(
          field,
          absence.names,
          reading,
          isOwn && isInline && isListed(this.#pipeline, of, field),
        );
        if (warning !== undefined) this.#warn(id, warning.code, warning.text);
        continue;
      }
      const isCertain = !absence.isUneven || uses.certain.has(field);
      const meantAmong = (names: readonly string[]): string | undefined => meantField(field, names, reading);
      const own = { field, need, isCertain, isUnpacked: uses.unpacked.has(field), meantAmong } as const;
      this.traps.reads.push({ ...absence, ...own, step: id, of, f: isCertain ? undefined : recall() });
    }
  }

  /** One function may serve several inputs, of which only some have the field. */
  #isShared(f: UserFunction, field: string, own: Absence): boolean {
    return this.#pipeline.steps.some((step) => {
      if ((step.round?.number ?? 1) > 1 || !rowFunctionsOf(step).some((other) => String(other) === String(f)))
        return false;
      const other = absenceOf(this.#pipeline, this.traced, kindOf(step).inputs(step)[0]!, field);
      return other === undefined || JSON.stringify(other.origins) !== JSON.stringify(own.origins);
    });
  }

  /** Judges the `where` of a join like a function of one row that has the fields of both sides. */
  #searchCondition(step: Extract<Step, { type: "joinOn" }>, id: number): void {
    const uses = this.#pipeline.code.checked(step.where!).usesOf(step.where!, "pair");
    if (uses === undefined) return;
    // The condition sees the fields of the right side without their prefix.
    const other = step.prefixed
      ? kindOf(this.#pipeline.steps[step.other]!).inputs(this.#pipeline.steps[step.other]!)[0]!
      : step.other;
    const [left, right] = [this.traced[step.of]!, this.traced[other]!];
    const types = new Map([
      ...left.types,
      ...[...right.types].map(([name, type]) => [rightField(name), type] as const),
    ]);
    this.#add(
      valueTraps(uses, { ...left, types }, () => undefined),
      { step: id, of: id },
    );
    for (const field of uses.row.isComplete ? uses.reads : []) {
      const isRight = field.startsWith(rightField(""));
      const name = isRight ? field.slice(rightField("").length) : field;
      const absence = isBuiltIn(name)
        ? undefined
        : absenceOf(this.#pipeline, this.traced, isRight ? other : step.of, name);
      if (absence === undefined || absence.origins.length > 0) continue;
      const isUsed = !absence.isUneven || uses.certain.has(field);
      const need = isUsed ? needOf(field, uses, absence.isUneven) : "allowed";
      const warning = lackAmong(name, absence.names, { need, uses, prefixes: [] });
      if (warning !== undefined) this.#warn(id, warning.code, warning.text);
    }
  }

  /** Inputs may have different fields, but hardly two spellings of one. */
  #searchUnion(id: number, [first, ...others]: readonly number[]): void {
    const reading = { need: "allowed", uses: undefined, prefixes: [] } as const;
    for (const other of others) {
      const [a, b] = [this.traced[first!]!.names, this.traced[other]!.names];
      for (const name of a && b ? b.difference(a) : []) {
        const meant = meantField(name, [...a!.difference(b!)], reading);
        const text = `has the field ${shown(name)} in one input, and ${shown(meant ?? "")} in another. Give both one name.`;
        if (meant !== undefined) this.#warn(id, "FIELD_MISSING", text);
      }
    }
  }

  #searchNamed(step: Step, id: number, of: number): void {
    const place = {
      steps: this.#pipeline.steps,
      id,
      decided: noDecisions,
      top: noTop,
      isInInputOrder: () => true,
    };
    const own =
      step.type === "joinOn"
        ? step.left
        : (kindOf(step).aggregators?.(step).flatMap(fieldsTakenBy) ?? []).concat(
            step.type === "groupBy"
              ? step.fields
              : [...((functionsOf(step).length === 0 && kindOf(step).uses?.(step, new Set(), place)) || [])],
          );
    for (const field of new Set(own))
      for (const origin of this.otherOrigins(of, field) ?? [])
        this.traps.named.push({ ...origin, key: namedKey(of, field) });
  }

  /** The step's own rows are enough if it sees all of them. A limit may end the reading early. */
  otherOrigins(of: number, field: string): readonly Origin[] | undefined {
    const mayEnd = this.#pipeline.steps.some(({ type }) => type === "limit");
    const origins = absenceOf(this.#pipeline, this.traced, of, field)?.origins;
    return origins?.filter((each) => (each.of !== of || mayEnd) && !each.hasColumns);
  }

  #searchOrder(step: Step, id: number): void {
    const place = { steps: this.#pipeline.steps, typedFields: () => [], typeOf: () => "any" };
    for (const [of, given] of kindOf(step).operands?.(step, place).ordered ?? [])
      for (const field of typeof given === "function" ? fieldsReturnedBy(given) : [given]) {
        const type = this.traced[of]!.types.get(field ?? "");
        if (field !== undefined && /^(?:string|any)$/.test(type?.type ?? "any") && !isDeclaredText(type))
          this.traps.values.push({ ...orderTrap(field), step: id, of });
      }
  }

  /** Finds the names in a writer's option `types` that its rows lack. */
  #searchTypes({ of, writer }: StepOutput): void {
    const { names, mayHaveLateFields } = this.traced[of]!;
    if (names === undefined || mayHaveLateFields || !("planned" in writer)) return;
    for (const { name } of (writer.planned ?? []).filter((each) => !names.has(each.name))) {
      const advice = fieldAdvice([...names], nearestField(name, [...names]));
      const text = `${writer.kind}: types has the field ${shown(name)}, which the rows lack. ${advice}`;
      this.traps.warnings.push({ code: "FIELD_MISSING", text: atSite(this.#pipeline.sites?.[of], text) });
    }
  }
}

function isBuiltIn(field: string): boolean {
  const name = pathOf(field).at(-1)!;
  return name in {} || name === "toJSON";
}

function returnsNothing(f: UserFunction): boolean {
  const tree = treeOf(f);
  if (tree?.body.type !== "BlockStatement" || tree.body.body.length === 0 || tree.generator) return false;
  return nodesOf(tree.body).every(({ type }) => type !== "ReturnStatement" && type !== "ThrowStatement");
}

/** Returns the names that a function takes from its second argument. */
function sidesReadBy(f: UserFunction): readonly string[] {
  const tree = treeOf(f);
  const side = tree?.params[1];
  if (side?.type === "ObjectPattern")
    return side.properties.flatMap(
      (each) =>
        (each.type === "Property" &&
          each.value.type !== "AssignmentPattern" &&
          nameOf(each.key, each.computed)) ||
        [],
    );
  if (side?.type !== "Identifier") return [];
  const declarations = declarationsOf(tree!);
  return nodesOf(tree!.body).flatMap(
    (node) =>
      (node.type === "MemberExpression" &&
        declarations.get(node.object) === side &&
        nameOf(node.property, node.computed)) ||
      [],
  );
}
