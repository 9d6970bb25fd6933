/** `definePipeline`, and the checks that distinguish a pipeline from a job. */

import type { PlainParams } from "../definition.js";
import { checkDefinition, isPortableName } from "../definition.js";
import { FanfoldError } from "../errors/fanfold-error.js";
import type { OptionNames } from "../errors/option-names.js";
import type { AnyPipeline, Outputs, PipelineDefinition, Readers } from "./pipeline-definition.js";

/**
 * Validates a pipeline's definition and returns it. The types of all steps are inferred from the readers in `inputs`.
 *
 * @throws `JOB_INVALID` naming the field that is wrong.
 * @example
 * export default definePipeline({
 *   name: "orders-with-customers",
 *   inputs: {
 *     orders: jsonLines({ fields: { customer: "int32", amount: "number" } }),
 *     customers: csv({ fields: { id: "int32", name: "string" } }),
 *   },
 *   plan: ({ orders, customers }) => ({
 *     totals: orders.joinOn(customers, { customer: "id" }).groupBy("name", { revenue: sum("amount") }),
 *   }),
 * });
 */
export function definePipeline<const I extends Readers, O extends Outputs, P = PlainParams>(
  definition: PipelineDefinition<I, O, P>,
): PipelineDefinition<I, O, P> {
  return Object.freeze(checkPipeline(definition));
}

const fields: OptionNames<AnyPipeline> = {
  name: [],
  inputs: ["input", "sources"],
  params: ["schema"],
  reducers: ["partitions"],
  plan: ["steps", "run"],
};

/** Whether a module's export is meant to be a pipeline. */
export function isPipeline(definition: unknown): definition is AnyPipeline {
  return typeof definition === "object" && definition !== null && "plan" in definition;
}

/** Throws unless the definition is well formed. The steps are checked later, when `plan` is called. */
export function checkPipeline<P extends AnyPipeline>(definition: P): P {
  if (typeof definition !== "object" || definition === null)
    throw invalid("a pipeline must be an object; export default definePipeline({ … })");
  checkDefinition("pipeline", definition, fields);
  const { inputs, plan } = definition as Partial<AnyPipeline>;
  if (typeof inputs !== "object" || inputs === null || Object.keys(inputs).length === 0)
    throw invalid('"inputs" must be an object of readers such as textLines()');
  for (const [input, reader] of Object.entries(inputs)) {
    if (!isPortableName(input)) throw invalid(`${JSON.stringify(input)} is not a valid input name`);
    if (typeof (reader as { readonly reader?: unknown } | undefined)?.reader !== "object")
      throw invalid(`the input ${input} must be a reader such as textLines()`);
  }
  if (typeof plan !== "function") throw invalid('"plan" must be a function');
  return definition;
}

function invalid(message: string): FanfoldError {
  return new FanfoldError("JOB_INVALID", `Not a pipeline: ${message}${message.endsWith("?") ? "" : "."}`);
}

/**
 * The globals that the planner recognizes by name in a function's source. The bundler renames any variable that has
 * the name of a global which some module uses, so with this list in a bundle, these names always mean the built-ins.
 */
Object.freeze([Array, BigInt, Boolean, Date, JSON, Map, Math, Number, Object, Reflect, Set, String]);
// biome-ignore lint/suspicious: only the names matter
Object.freeze([isFinite, isNaN, parseFloat, parseInt]);
