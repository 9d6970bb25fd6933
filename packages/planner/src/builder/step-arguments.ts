/** Refuses the arguments that a step does not take. JavaScript would drop them, as in `describe("price")`. */
import type { Planned } from "./planned.js";
import type { InputRows, KeyedRows } from "./planned-rows.js";
import type { StepList } from "./step-list.js";

type Method = Exclude<keyof KeyedRows | keyof InputRows, keyof Planned>;

const any = Number.POSITIVE_INFINITY;
const argumentsMax: Readonly<Record<Method, number>> = {
  ...{ broadcast: 0, describe: 0, persist: 0, pipelined: 0, withPath: 0 },
  ...{ distinct: 1, needs: 1, rename: 1, shuffle: 1, toMap: 1, versioned: 1 },
  ...{ filter: 2, flatMap: 2, map: 2, mapValues: 2, withFields: 2, keyBy: 2, reduce: 2, total: 2 },
  ...{ check: 2, distinctOn: 2, joinAsOf: 2, limit: 2, orderBy: 2, sample: 2, split: 2 },
  ...{ through: 2, window: 2, write: 2 },
  ...{ groupBy: 3, groups: 3, join: 3, mapAsync: 3, mapBatches: 3, sortBy: 3, writeBatches: 3, joinOn: 4 },
  ...{ drop: any, repartition: any, select: any, union: any },
};

export function refuseSurplus(list: StepList, method: string, given: readonly unknown[]): void {
  const most = argumentsMax[method as Method] ?? any;
  if (given.slice(most).some((each) => each !== undefined))
    list.refuse(
      `${method}() takes ${most === 0 ? "no" : `at most ${most}`} argument${most === 1 ? "" : "s"}, but gets ${given.length}`,
    );
}

/** Makes each step of these classes call `refuseSurplus` first. */
export function refuseSurplusOf(classes: readonly { readonly prototype: Planned }[]): void {
  for (const { prototype } of classes)
    for (const method of Object.keys(argumentsMax).filter((name) => Object.hasOwn(prototype, name))) {
      const step = Reflect.get(prototype, method) as (...given: readonly unknown[]) => unknown;
      Reflect.set(prototype, method, function (this: Planned, ...given: readonly unknown[]) {
        refuseSurplus(this.list, method, given);
        return step.apply(this, [...given]);
      });
    }
}
