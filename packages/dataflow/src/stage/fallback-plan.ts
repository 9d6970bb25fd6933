/** Plans a pipeline together with the stages that it falls back to, because coordinators cannot plan. */
import { FanfoldError, type Plan, type Stage } from "@fanfold/job";
import { isPersisted, type PlanHints } from "@fanfold/planner";
import type { Compiled } from "./compile.js";

/** @param earlier the plan of a job that is resumed, which should keep its stages */
export function planWithFallback(code: Compiled, given: PlanHints, earlier?: Plan): Plan {
  // A broadcast join runs while one record is processed, so skipping one bad match would skip all its matches.
  const shufflesAll = given.skipsRecords === true && hasJoin(code);
  const hasFallenBack =
    earlier === undefined ? shufflesAll : earlier.hasFallenBack === true && !broadcasts(earlier);
  const hints: PlanHints = {
    ...given,
    earlier: earlier?.stages,
    mayStoreForSort: earlier && storingLike(earlier),
    shufflesAll: hasFallenBack,
    recomputesAll: hasFallenBack && earlier !== undefined && unmarkedStores(earlier, code).length === 0,
  };
  const plan: Plan = hasFallenBack ? { ...code.plan(hints), hasFallenBack } : withFallback(code, hints);
  const fuller = storingAll(code, plan, hints);
  if (earlier === undefined) return fuller ?? plan;
  const stores = (each: Plan): number => unmarkedStores(each, code).length;
  return stores(plan) === stores(earlier) ? plan : (fuller ?? plan);
}

/** Returns a plan that tries to store the rows that `plan` only compares, and falls back to `plan`. */
function storingAll(code: Compiled, plan: Plan, hints: PlanHints): Plan | undefined {
  if (!plan.stages.some(({ steps }) => steps?.compares)) return undefined;
  // A job falls back only once. It can do without that for a large broadcast side, but not for other stored rows.
  const mayFail = unmarkedStores(plan, code).some((id) => !code.pipeline!.steps[id]!.isPlain);
  if (mayFail && plan.fallback !== undefined && !broadcasts(plan)) return undefined;
  const stages = stagesIfFew(code, { ...hints, storesUnproven: true });
  const storesMore = stages && unmarkedStores({ stages }, code).length > unmarkedStores(plan, code).length;
  return storesMore ? { ...plan, stages, fallback: plan.stages } : undefined;
}

/** The fallback has no broadcast joins or, if there are none anyway, no stored rows that may fail to be plain data. */
function withFallback(code: Compiled, hints: PlanHints): Plan {
  const plan = code.plan(hints);
  if (!broadcasts(plan) && unmarkedStores(plan, code).length === 0) return plan;
  // Without a fallback, tasks keep an oversized broadcast side on disk.
  const fallback = stagesIfFew(code, { ...hints, shufflesAll: true, recomputesAll: !broadcasts(plan) });
  return fallback === undefined ? plan : { ...plan, fallback };
}

/** Returns `undefined` if the plan has too many stages. */
function stagesIfFew(code: Compiled, hints: PlanHints): readonly Stage[] | undefined {
  try {
    return code.plan(hints).stages;
  } catch (error) {
    if (error instanceof FanfoldError && error.code === "JOB_INVALID") return undefined;
    throw error;
  }
}

export function hasJoin({ pipeline }: Compiled): boolean {
  return pipeline!.steps.some(({ type }) => type === "join" || type === "joinOn");
}

function broadcasts({ stages }: Plan): boolean {
  return stages.some(({ steps }) => steps?.broadcasts?.length);
}

/** Returns the steps whose rows the planner has chosen to store without a `persist()`. */
function unmarkedStores({ stages }: Plan, { pipeline }: Compiled): readonly number[] {
  const exchanges = stages.flatMap(({ steps }) => steps!.exchanges);
  return exchanges.flatMap(({ of, isStored }) => (isStored && !isPersisted(pipeline!.steps[of]) ? of : []));
}

/** A resumed job keeps its stages, even if a changed function before a sort is no longer known to be stateless. */
function storingLike({ stages }: Plan): (step: number) => boolean {
  const samples = stages.flatMap(({ kind, steps }) => (kind === "sample" && steps ? [steps] : []));
  const computed = samples.filter(
    ({ head, isStored, exchanges }) => !isStored || exchanges.some(({ of }) => of !== head),
  );
  // Changed code may have other step numbers, so they are used only if the sorts differ.
  if (samples.length > 0 && computed.length === samples.length) return () => false;
  return (step) => !computed.some(({ exchanges }) => exchanges.some(({ of }) => of === step));
}
