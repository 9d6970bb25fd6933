export type { Engine, EngineEnd, EngineRun } from "./engine.js";
export { type HadoopOptions, hadoop } from "./hadoop/hadoop.js";
export { type PackedJob, type PackOptions, packJob } from "./pack/pack-job.js";
export { type EngineOptions, runOnEngine } from "./run-on-engine.js";
export { type SparkOptions, spark } from "./spark.js";
export { sparkApplication } from "./spark-application.js";
