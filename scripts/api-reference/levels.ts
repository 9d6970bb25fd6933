/**
 * Each exported value and each step has one level. A type needs none, because users reach it through a value.
 *
 * - A main one is the usual way to do its job, and is listed below.
 * - A lower-level one has a line "Lower level: prefer `name` …" in its docstring, where editors show it.
 * - An internal one serves Fanfold's own packages, and has the tag `@internal`.
 */
import type { PublicName } from "./public-names.js";

export type Level = "main" | "lower level" | "internal";

export const mainNames: readonly string[] = `
  Rows.broadcast Rows.check Rows.count Rows.describe Rows.distinct Rows.distinctOn Rows.drop Rows.filter Rows.flatMap Rows.groupBy
  Rows.joinAsOf Rows.joinOn Rows.limit Rows.map Rows.mapAsync Rows.mapBatches Rows.needs Rows.orderBy
  Rows.persist Rows.pipelined Rows.rename Rows.repartition Rows.sample Rows.select Rows.shuffle Rows.split Rows.total Rows.union
  Rows.versioned Rows.window Rows.withFields Rows.write Rows.writeBatches Input.withPath Value.map
  PlanTools.repeat PlanTools.value Runnable.iterate Runnable.save Runnable.show Runnable.toArray

  all approxDistinct collect corr count countDistinct defineAggregator distinct first last max maxBy mean median
  min minBy mode percentile pivot quantiles stddev sum topK variance

  fillDown lag lead overGroup rank rolling rowNumber running

  arrow avro csv defineFormat defineSource delta files fixedRecords guess inArchives inFolders jsonLines newFiles newRows parquet
  range splitFields textLines tsv values wholeFiles words xlsx

  changeSchedule decimal Decimal defineConfig definePipeline defineStore errorCodes FanfoldError from
  getSchedule isMain JobRun list listSchedules LocalCluster mapOf ObjectMissing ObjectReplaced optional
  readInputFile repeat resumeJob retryJob runJob saveAll scheduleJob securedBy stepRows struct submitJob
  updateSchedule value vector

  duckdb iceberg kafka postgres PostgresError postgresSink checkLaws formatContract sinkContract sourceContract
  storeContract testJob
`
  .trim()
  .split(/\s+/);

/** Returns the main name that a lower-level docstring recommends. */
export function counterpartOf({ declarations }: PublicName): string | undefined {
  return /^Lower level: prefer `(\w+)`/m.exec(declarations[0]?.docs ?? "")?.[1];
}

/** Returns all levels that a name is marked with. A test requires exactly one. */
export function levelsOf(entry: PublicName): readonly Level[] {
  const levels: Level[] = [];
  if (mainNames.includes(entry.name)) levels.push("main");
  if (counterpartOf(entry) !== undefined) levels.push("lower level");
  if (entry.declarations[0]?.docs.includes("@internal")) levels.push("internal");
  return levels;
}
