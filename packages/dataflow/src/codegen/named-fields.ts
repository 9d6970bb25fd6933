import { FanfoldError, isDateObject, timeKindOf } from "@fanfold/job";
import { elsewhereOf } from "@fanfold/planner";
import { KeyEncoder } from "@fanfold/records";
import { FieldCheck, type Probe } from "../checks/field-check.js";
import type { RunningPlace } from "./operator.js";

/**
 * Returns a check that the rows of step `of` have these fields. Fields that the plan already knows are not
 * checked.
 */
export function checkOfFields(
  at: RunningPlace,
  step: string,
  of: number,
  fields: readonly string[],
  nested: readonly Pick<Probe, "field" | "within">[] = [],
): FieldCheck {
  const { schema, isSparse = false } = at.pipeline.steps[of]!;
  const probes = [...Array.from(new Set(fields), (field) => ({ field })), ...nested]
    .filter(({ field }) => schema?.has(field) !== true)
    .map((probe) => ({ ...probe, isError: !isSparse, isSparse }));
  return new FieldCheck(at.task.observer, step, probes, (field) => elsewhereOf(at.pipeline, of, field));
}

const encoder = new KeyEncoder();

/** Returns the value of a field that a step uses as a key. @throws `KEY_UNSUPPORTED` with the names of the step and the field */
export function checkKeyField<T>(value: T, step: string, field: string): T {
  if (typeof value !== "object" || value === null) return value;
  if (isDateObject(value) ? !Number.isNaN(value.getTime()) : timeKindOf(value)) return value;
  try {
    encoder.encode(value);
    return value;
  } catch (thrown) {
    const { code, message, details } = FanfoldError.from(thrown, "KEY_UNSUPPORTED");
    throw new FanfoldError(code, `${step} cannot use the field ${JSON.stringify(field)}: ${message}`, {
      details: { ...details, field },
    });
  }
}
