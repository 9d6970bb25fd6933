export { allFaults, type Faults, noFaults } from "./faults.js";
export { type RehearsalResult, rehearse } from "./rehearsal/rehearsal.js";
export type { SeedResult } from "./run-seed.js";
export { runSeeds } from "./run-seeds.js";
export { checkSizes, Simulation, type SimulationOptions } from "./simulate.js";
