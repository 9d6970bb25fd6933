/** Follows the fields that the object literal of a `map` lists through the later steps. */

import type { Step } from "../pipeline-steps.js";
import { schemaOf } from "../schema.js";
import { fieldsWrittenIn, mayAddFields } from "../source/function-fields.js";
import type { ListedFields, Sources } from "../step-kind.js";
import { type KindOfStep, kindOf, shapingFunctionsOf } from "../steps/known-steps.js";

/** Returns the fields of a step that has no schema; undefined if they are not known. */
export function listedFieldsOf(
  step: KindOfStep,
  inputs: readonly Step[],
  sources: Sources,
): ListedFields | undefined {
  if (step.type === "map") {
    const names = fieldsWrittenIn(step.run);
    return names && { names, isComplete: true, isUneven: false };
  }
  if (inputs.every(({ listed }) => listed === undefined)) return undefined;
  const schemas = inputs.map(({ schema, listed }) => schema ?? (listed && schemaOf(listed.names)));
  const schema = kindOf(step).schema?.(step, schemas, sources);
  if (schema === undefined) return undefined;
  return {
    names: [...schema.keys()],
    isComplete:
      inputs.every(({ listed, mayHaveMoreFields }) => listed?.isComplete ?? mayHaveMoreFields !== true) &&
      !shapingFunctionsOf(step).some(mayAddFields),
    isUneven:
      inputs.some(({ listed }) => listed?.isUneven) ||
      (step.type === "union" && schemas.some((side) => side!.size < schema.size)),
  };
}
