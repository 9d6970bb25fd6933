/** The exports for Fanfold's own command, runners and tests. The published package does not have this entry. */
export {
  checkJob,
  compilePlan,
  isIdentity,
  isOutputName,
  isPortableName,
  mapperSpecOf,
  memoryBytesMin,
  reducersMax,
} from "@fanfold/job";
export { CoordinatorClient, isPassing, whileLeadersChange } from "./client/coordinator-client.js";
export { HeldOutput } from "./client/held-output.js";
export { broughtToEngine } from "./client/uploads.js";
export { withBoundChains } from "./submission/bind-chains.js";
export { secretsOf } from "./submission/brought.js";
export { bundleBytesMax, sourcesOf } from "./submission/bundle-job.js";
export { broughtToPack, usesLocalTime } from "./submission/engine-bundle.js";
export { prepareRun } from "./submission/submission.js";
export { withUnsentVariables } from "./submission/unsent-variables.js";
export { runMapStep, runReduceStep } from "./workbench/workbench.js";
