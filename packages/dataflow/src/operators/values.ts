import { identityOf, type Key } from "@fanfold/job";
import type { StepOf } from "@fanfold/planner";
import { settled } from "./map.js";
import type { OperatorKind, Pairs } from "./operator.js";

export const constant: OperatorKind<StepOf<"constant">> = { compute: ({ value }) => value };

export const mapped: OperatorKind<StepOf<"mapped">> = {
  compute: ({ of, run, side }, at) => settled(run(at.value(of), at.sides(side), at.task.context), "map"),
};

export const toMap: OperatorKind<StepOf<"toMap">> = {
  value: (pairs) =>
    pairs.every(([key]) => key === null || typeof key !== "object") ? new Map(pairs) : new KeyMap(pairs),
};

/** A map whose keys are equal as those of a shuffle are, also tuples and dates. */
class KeyMap extends Map<unknown, unknown> {
  readonly #keys = new Map<unknown, unknown>();

  constructor(pairs: Pairs) {
    super();
    for (const [key, value] of pairs) {
      const identity = identityOf(key);
      const known = this.#keys.get(identity) ?? key;
      this.#keys.set(identity, known);
      super.set(known, value);
    }
  }

  override get(key: Key): unknown {
    return super.get(this.#known(key));
  }

  override has(key: Key): boolean {
    return super.has(this.#known(key));
  }

  #known(key: Key): unknown {
    return this.#keys.get(identityOf(key)) ?? key;
  }
}
