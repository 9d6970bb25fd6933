/**
 * A rule decides how some steps run, without changing their rows.
 *
 * The log names steps by number, and workers get them by calling `plan` again. So a rule never renumbers or removes a step. Its decision is
 * stored as optional data of the stages, which workers obey without running rules.
 */

import type { Switch } from "@fanfold/job";
import type { Decisions } from "../decisions.js";
import type { StepGraph } from "../step-graph.js";

export interface Rule {
  /** The rule's name, as `explain` shows it. Two rules have no switch, because results depend on them. */
  readonly name: Switch | "store-rows" | "compare-recomputed";
  /** Returns the decisions that the rule changes. */
  apply(graph: StepGraph, decided: Decisions): Partial<Decisions>;
}
