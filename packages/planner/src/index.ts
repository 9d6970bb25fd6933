export { withoutSite } from "@fanfold/job";
export { adviceOn } from "./advice.js";
export { stepsOfPipeline } from "./builder/builder.js";
export { mapperBehind, promiseRefused } from "./builder/job-pairs.js";
export {
  ancestorsOf,
  Chain,
  type ChainInput,
  type ChainRunner,
  chainFrom,
  chainLoop,
  lineOf,
  WritingChain,
} from "./chain/chain.js";
export { claimChecks, neededBy, reopenChecks } from "./chain/chain-checks.js";
export {
  type BoundInput,
  type ChainBinding,
  chainInputsOf,
  exportedChains,
  pipelineOfChains,
  provideChains,
} from "./chain/chain-job.js";
export { ChainPipeline, undatedName } from "./chain/chain-pipeline.js";
export { checkRounds } from "./check-rounds.js";
export { columnsOfStep, typesOfAll } from "./column-types.js";
export { type ComparedUnit, unitsToProbe } from "./compared-units.js";
export type { Effects } from "./effects/effects.js";
export { literalOf, pathOf, rightField } from "./effects/field-uses.js";
export { codeOf, findHelpersWith, type Helpers, noteBundle } from "./effects/job-code.js";
export { arrayInputs, namedRowsMax, namesOf, valuesAt } from "./field-origins.js";
export { type Fingerprint, fingerprintsOf, plainText, shapeOf } from "./fingerprint.js";
export { fieldsWithConstants, needsIdentity } from "./needs-identity.js";
export { isPersisted, nameOf, type PipelineSteps, type Step, type StepOutput } from "./pipeline-steps.js";
export { planOf } from "./plan-of.js";
export { planWarnings } from "./plan-warnings.js";
export { isInInputOrder, orderTestOf, pathToSameGroups } from "./row-order.js";
export { knownRules } from "./rules/known-rules.js";
export type { Rule } from "./rules/rule.js";
export { conditionsOnFiles, listingConditions } from "./rules/skip-data.js";
export { sameStages, stagesWithOtherShuffles } from "./same-stages.js";
export type { Schema } from "./schema.js";
export { scriptWarnings, variablesReadIn } from "./script-state.js";
export { bundleParts, ownModules } from "./source/bundle-parts.js";
export { timeStandInsOf, withoutDateLiterals } from "./source/compared-times.js";
export { builtInEqualTo } from "./source/emitted-fields.js";
export {
  type Fields,
  fieldsCopiedBy,
  fieldsOfAggregators,
  fieldsReadBy,
  fieldsReturnedBy,
  onlyReadsFields,
} from "./source/function-fields.js";
export {
  canonicalSource,
  isQuick,
  reachesOutside,
  sortsFirst,
  usesParameter,
} from "./source/function-source.js";
export { importsIn } from "./source/imports-in.js";
export { type OuterNames, outerNamesIn, outerNamesOf } from "./source/outer-names.js";
export { type OuterPath, type OuterUses, outerUsesOf } from "./source/outer-uses.js";
export { foldedChain, type StageWork, workOf } from "./stage-work.js";
export type { PlanHints } from "./step-graph.js";
export type { RowFacts, SideSteps, SideValues } from "./step-kind.js";
export { aboutStep, warningWithLine, withStepLine } from "./step-lines.js";
export type { Distance } from "./step-options.js";
export { clashOf, isFilter, keepsUnmatched } from "./steps/join-on.js";
export { functionsOf, kindOf, type StepOf, sidesOf, usedBy } from "./steps/known-steps.js";
export { renamedFields } from "./steps/rename.js";
export type { SortedGroups } from "./steps/sorted-groups.js";
export { hasShares } from "./steps/split.js";
export { fieldsOfWindow, type WindowField } from "./steps/window.js";
export {
  type TimeChange,
  timeChangeOf,
  timeUnitsOf,
  type UnitChange,
  type YearCheck,
  yearChecksOf,
} from "./time-units.js";
export {
  type ColumnNeeds,
  columnNeeds,
  columnNeedsOfJob,
  type Elsewhere,
  elsewhereOf,
  type FieldRead,
  type Traps,
  textOfRead,
  trapsOf,
} from "./traps.js";
