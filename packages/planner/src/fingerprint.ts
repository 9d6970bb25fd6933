/** Hashes steps and plans by their kinds and arguments. Functions cannot be compared. */
import { hashOf } from "@fanfold/job";
import { nameOf, type PipelineSteps } from "./pipeline-steps.js";
import { functionsOf, kindOf, sidesOf, usedBy } from "./steps/known-steps.js";

export interface Fingerprint {
  /** Equal for steps of the same kind, name and arguments on equal inputs, wherever they are in their plan. */
  readonly hash: string;
  /** Whether this or an earlier step calls a user's function. If so, equal hashes do not prove equal rows. */
  readonly usesFunction: boolean;
}

/** Returns the fingerprint of each step. */
export function fingerprintsOf(pipeline: PipelineSteps): readonly Fingerprint[] {
  const prints: Fingerprint[] = [];
  const hashAt = (id: number | undefined): string | undefined => prints[id ?? -1]?.hash;
  for (const step of pipeline.steps) {
    const kind = kindOf(step);
    const sides = Object.entries(sidesOf(step)).map(([name, id]) => [name, hashAt(id)]);
    const text = plainText([
      step.type,
      nameOf(step),
      kind.args?.(step, pipeline.sources),
      kind.inputs(step).map(hashAt),
      sides,
      hashAt(step.unless),
    ]);
    prints.push({
      hash: [1, 2, 3].map((seed) => (hashOf(text, seed) >>> 0).toString(16).padStart(8, "0")).join(""),
      usesFunction: functionsOf(step).length > 0 || usedBy(step).some((id) => prints[id]!.usesFunction),
    });
  }
  return prints;
}

/** Returns the text that a plan's digest is made from. It is the same on every machine, unless `plan` is not deterministic. */
export function shapeOf({ steps, outputs }: PipelineSteps): string {
  const shape = steps.map((step) =>
    ["type", ...kindOf(step).hashed, "unless"]
      .map((field) => [field, (step as unknown as Readonly<Record<string, unknown>>)[field]] as const)
      .filter(([, value]) => ["string", "number", "boolean"].includes(typeof value) || Array.isArray(value)),
  );
  const written = outputs.map(({ sink, ...output }) =>
    sink === undefined ? output : { ...output, isSink: true },
  );
  return JSON.stringify([shape, written], (_name, value: unknown) =>
    typeof value === "bigint" ? `${value}n` : value,
  );
}

/** Returns plain data as a text that does not depend on the order of fields. */
export function plainText(data: unknown): string {
  return JSON.stringify(data, (_name, value: unknown) => {
    if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
    return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
  });
}
