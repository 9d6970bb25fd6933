/** A day and a plain `Date` are one key, so a shuffle gives both back as a plain `Date`. These functions make it a day again. */
import { dayAt, isDateObject, msPerDay } from "@fanfold/job";
import { fieldsReturnedBy, type PipelineSteps, typesOfAll } from "@fanfold/planner";

type Take<V> = (key: unknown, value: V) => void;

export function asDay(part: unknown): unknown {
  return isDateObject(part) ? dayAt(part.getTime()) : part;
}

const keepsKeys: readonly string[] = ["reduce", "groups", "join", "mapValues", "filter", "hint", "toMap"];

/** Wraps the receiver of a step's pairs. Their values have no room for a count, so only the declared days of `keyBy` are restored. */
export function restoringDays<V>(pipeline: PipelineSteps, id: number, take: Take<V>): Take<V> {
  let step = pipeline.steps[id]!;
  while (keepsKeys.includes(step.type) && "of" in step) step = pipeline.steps[step.of as number]!;
  if (step.type !== "keyBy") return take;
  // A field that comes out of any function under the name of a day is one, if its value is a midnight.
  const types = [...typesOfAll(pipeline, "named")[step.of]!];
  const days = types.flatMap(([name, { type }]) => (type === "date" ? name : []));
  if (days.length === 0) return take;
  const fields = typeof step.key === "function" ? fieldsReturnedBy(step.key) : [step.key].flat();
  const areDays = fields.map((field) => days.includes(field!));
  if (!areDays.includes(true)) return take;
  // A helper may have given the field a time.
  const restored = (part: unknown, n = 0): unknown =>
    areDays[n] && isDateObject(part) && +part % msPerDay === 0 ? asDay(part) : part;
  return (key, value) => take(Array.isArray(key) ? key.map(restored) : restored(key), value);
}
