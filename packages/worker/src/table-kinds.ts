import { registerKinds } from "@fanfold/tables";

/**
 * Names the package of each kind of table with a log. A package is loaded only when a job uses its kind.
 *
 * Each part of Fanfold that can be loaded without the others calls this. An index cannot do it for them, because bundlers skip indexes.
 */
export function registerTableKinds(): void {
  registerKinds({ delta: () => import("@fanfold/delta"), iceberg: () => import("@fanfold/iceberg") });
}
