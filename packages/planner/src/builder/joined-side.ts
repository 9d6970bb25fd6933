/**
 * Resolves field names that both sides of a join have. A prefix renames those of the right side; without one,
 * they are an error.
 */
import type { OptionNames } from "@fanfold/job";
import { StepMistake, shown } from "../schema.js";
import { fieldsWrittenIn } from "../source/function-fields.js";
import { clashOf, isFilter, type JoinOnStep, keepsUnmatched } from "../steps/join-on.js";
import { renamedFields } from "../steps/rename.js";
import type { StepList } from "./step-list.js";

type Keys = Pick<JoinOnStep, "of" | "other" | "left" | "right">;

export const joinOptions: OptionNames<Record<"name" | "prefix" | "where", unknown>> = {
  name: [],
  prefix: ["suffix"],
  where: ["filter", "condition"],
};

/** Returns what the options `prefix` and `where` of `joinOn` change in its step. @throws {StepMistake} */
export function matchOf(
  list: StepList,
  sides: Keys & Pick<JoinOnStep, "kind">,
  prefix: unknown,
  where: JoinOnStep["where"],
): Partial<JoinOnStep> {
  const { kind } = sides;
  if (where !== undefined && keepsUnmatched(kind, 1))
    throw new StepMistake(
      `where works with inner, left, semi and anti joins, but not with a ${kind} join; ${kind === "right" ? "swap the sides, and use a left join" : "unite a left join with an anti join of the swapped sides"}`,
    );
  const condition = where && ({ where, hasCondition: true } as const);
  if (isFilter(kind)) return { ...condition };
  const right = rightSideOf(list, sides, prefix, { isUndone: where !== undefined });
  const renaming = list.steps[right.other]!;
  if (!condition || right.other === sides.other || renaming.type !== "rename")
    return { ...right, ...condition };
  return { ...right, ...condition, prefixed: { fields: renaming.fields, names: renaming.names } };
}

/**
 * Returns the right side's step and key fields after the renaming.
 *
 * @param merged more fields that both sides may have without a prefix
 * @param isUndone see `Renaming.isUndone`
 * @throws {StepMistake}
 */
export function rightSideOf(
  list: StepList,
  { of, other, left, right }: Keys,
  prefix: unknown,
  { merged = [], isUndone = false }: { readonly merged?: readonly string[]; readonly isUndone?: boolean },
): Pick<Keys, "other" | "right"> {
  const [declared, others] = [of, other].map((id) => fieldsAt(list, id, prefix === undefined));
  const own = declared ?? list.steps[of]!.listed?.names;
  if (prefix === undefined) {
    const clash = clashOf(
      { left: [...left, ...merged], right: [...right, ...merged] },
      own ?? [],
      others ?? [],
    );
    if (clash === undefined || list.options.isAccepted) return { other, right };
    throw new StepMistake(clash);
  }
  if (typeof prefix !== "string" || prefix === "")
    throw new StepMistake(`prefix must be a string that is not empty, not ${shown(prefix)}`);
  if (own === undefined)
    throw new StepMistake(
      "a prefix needs to know the fields of the left side; declare them in its reader, or list them with select()",
    );
  list.prefixes.push(prefix);
  const isKey = (field: string): boolean => left.some((name, n) => name === field && right[n] === field);
  const fields = own.filter((field) => !isKey(field) && (others?.includes(field) ?? true));
  if (fields.length === 0) return { other, right };
  const renaming = { fields, names: fields.map((field) => prefix + field) };
  const keys = [...renamedFields(renaming, right).keys()];
  const clash = clashOf({ left, right: keys }, own, [...renamedFields(renaming, others ?? []).keys()]);
  if (clash !== undefined) throw new StepMistake(clash);
  const step = {
    type: "rename",
    of: other,
    ...renaming,
    isPrefix: true,
    ...(isUndone && { isUndone }),
  } as const;
  return { other: list.add(step), right: keys };
}

/**
 * Returns the fields of a step's rows, if they are declared or a `map` function returns an object literal.
 * With `areSure`, declared fields are returned only if no function can have added others.
 */
function fieldsAt(list: StepList, id: number, areSure: boolean): readonly string[] | undefined {
  const step = list.steps[id]!;
  if (step.type === "map") return fieldsWrittenIn(step.run);
  if (step.type === "hint") return fieldsAt(list, step.of, areSure);
  return areSure && step.mayHaveMoreFields === true ? undefined : step.schema && [...step.schema.keys()];
}
