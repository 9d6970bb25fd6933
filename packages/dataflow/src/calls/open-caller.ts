import type { SideValues, StepOf } from "@fanfold/planner";
import type { AttemptSettings } from "../attempt-settings.js";
import { thrownByUser } from "../user-error.js";
import type { CallLink } from "./call-ports.js";
import { Caller, type CallRow } from "./caller.js";
import type { Resources } from "./resources.js";

interface OpeningParts {
  readonly side: SideValues;
  /** The digest of `side`. */
  readonly sides: string;
  readonly resources: Resources;
  readonly link: CallLink;
  readonly wake: () => void;
}

/** Opens the resource of an async step, and returns the caller of its function. */
export async function openCaller<Row extends CallRow>(
  step: StepOf<"mapAsync">,
  { side, sides, resources, link, wake }: OpeningParts,
  { log, signal, isGuest = false, rowWatch: watch }: AttemptSettings,
): Promise<Caller<Row>> {
  // A worker replaces a process that hangs, and a model that is still loading may serve its next attempt.
  const resource = await asUser(`open of "${step.name}"`, () =>
    resources.of(step, log, isGuest ? signal : undefined),
  );
  const facts = { log, resource, side, scope: JSON.stringify([step.name, step.policy.version, sides]) };
  const { isWrite, concurrency = 1 } = step.policy;
  // The rows of a job have no order.
  return new Caller(step, { facts, link, keepsOrder: isWrite && concurrency === 1 && isGuest, wake, watch });
}

export async function asUser<T>(subject: string, action: () => T | Promise<T>): Promise<T> {
  try {
    return await action();
  } catch (thrown) {
    throw thrownByUser(thrown, { function: "setup", subject });
  }
}
