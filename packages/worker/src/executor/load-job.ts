/** Loads a bundle from disk and validates its job definition. */

import { readFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { definitionOf, noteBundle, provideChains } from "@fanfold/dataflow";
import {
  type AnyJob,
  type AnyPipeline,
  describeThrown,
  FanfoldError,
  isErrorObject,
  isPipeline,
  isPromiseObject,
  missingModuleAdvice,
  needsPlainDays,
  type SchemaIssue,
  setPlainDays,
  warnJob,
} from "@fanfold/job";
import { type LocatedBundle, withOwnPackages } from "./worker-packages.js";

const locatedBundles = new Map<string, LocatedBundle>();
/** By job start and bundle. */
const queries = new Map<string, string>();
/** The bundles whose module without a query belongs to a job. */
const taken = new Set<string>();
const plainDays = new Map<string, boolean>();

/**
 * Returns a job's definition. The first job gets the module that was preloaded. In a process that jobs share, each
 * later one evaluates the module anew.
 */
export async function loadForJob(
  bundlePath: string,
  jobFile: string,
  jobStart?: string,
): Promise<AnyJob | AnyPipeline> {
  setPlainDays(
    plainDays.getOrInsertComputed(bundlePath, (path) => needsPlainDays(readFileSync(path, "latin1"))),
  );
  if (jobStart === undefined) return loadDefinition(bundlePath, jobFile);
  const name = `${jobStart} ${bundlePath}`;
  if (!queries.has(name)) queries.set(name, taken.has(bundlePath) ? `?job=${queries.size}` : "");
  taken.add(bundlePath);
  return loadDefinition(bundlePath, jobFile, queries.get(name));
}

/**
 * Imports a bundle. The module is evaluated once per process, however many attempts use it, and again for
 * each new `query`.
 *
 * @throws `JOB_LOAD_FAILED` when its top level throws, `JOB_NO_DEFAULT_EXPORT`, `JOB_INVALID`.
 */
export async function loadDefinition(
  bundlePath: string,
  jobFile: string,
  query = "",
): Promise<AnyJob | AnyPipeline> {
  const { exported } = await loadExport(bundlePath, jobFile, query);
  const definition = definitionOf(exported, () => readFileSync(bundlePath));
  noteBundle(definition, () => readFileSync(bundlePath, "utf8"));
  return definition;
}

/**
 * Returns a bundle's default export, unchecked. It is wrapped, because awaiting a chain that ends in `writeBatches` runs it.
 * @throws `JOB_LOAD_FAILED`, `JOB_NO_DEFAULT_EXPORT`
 */
export async function loadExport(
  bundlePath: string,
  jobFile: string,
  query = "",
): Promise<{ readonly exported: unknown }> {
  provideChains();
  let module: { readonly default?: unknown };
  let located: LocatedBundle | undefined;
  try {
    located = locatedBundles.get(bundlePath) ?? withOwnPackages(bundlePath);
    module = await import(pathToFileURL(located.path).href + query);
  } catch (cause) {
    // Format the stack while source maps are enabled. Later it would show the bundle's lines.
    if (isErrorObject(cause)) void cause.stack;
    if (cause instanceof FanfoldError) throw cause;
    const known = FanfoldError.from(cause, "JOB_LOAD_FAILED");
    if (isForeignFanfoldError(cause)) throw new FanfoldError(cause.code, `${jobFile}: ${known.message}`);
    const advice = [missingModuleAdvice(cause), ...(located?.missing ?? [])].join("\n");
    const message = `${jobFile} cannot be loaded: ${describeThrown(cause)}${advice}`;
    throw new FanfoldError("JOB_LOAD_FAILED", message, { cause });
  }
  if (!locatedBundles.has(bundlePath))
    for (const text of located.missing) warnJob({ code: "SETUP_PROBLEM", text });
  locatedBundles.set(bundlePath, located);
  const definition = defaultExportOf(module);
  if (definition === undefined) {
    const message = `${jobFile} has no default export. A job file must end with: export default defineJob({ … }). It may also export a pipeline, or a chain of from().`;
    throw new FanfoldError("JOB_NO_DEFAULT_EXPORT", message);
  }
  return { exported: isPromiseObject(definition) ? await definition : definition };
}

/** Returns the names and versions of the external packages that a loaded bundle imports. */
export function packagesOf(bundlePath: string): readonly string[] {
  return locatedBundles.get(bundlePath)!.packages;
}

/** Like `loadDefinition`, for features that do not support pipelines. @throws `USAGE` for a pipeline */
export async function loadJob(bundlePath: string, jobFile: string): Promise<AnyJob> {
  const definition = await loadDefinition(bundlePath, jobFile);
  if (!isPipeline(definition)) return definition;
  throw new FanfoldError(
    "USAGE",
    `${jobFile} is a pipeline, and this works only for jobs made with defineJob().`,
  );
}

/** The module's `default` export. Compilers that write CommonJS make it a field of what the module exports. */
export function defaultExportOf(module: { readonly default?: unknown }): unknown {
  const exported = module.default;
  if (typeof exported !== "object" || exported === null) return exported;
  const isCompiled = "__esModule" in exported || "default" in exported;
  return isCompiled ? (exported as { readonly default?: unknown }).default : exported;
}

/**
 * Recognizes a `FanfoldError` by name and code. `instanceof` fails because a bundle has its own copy of the
 * class.
 */
export function isForeignFanfoldError(thrown: unknown): thrown is FanfoldError {
  return isErrorObject(thrown) && thrown.name === "FanfoldError" && "code" in thrown;
}

/**
 * Returns the parameters as the job sees them: validated by its schema if it has one, otherwise unchanged.
 *
 * @throws `PARAMS_INVALID` with every issue on a line.
 */
export async function resolveParams({ params }: Pick<AnyJob, "params">, given: unknown): Promise<unknown> {
  if (params === undefined) return given;
  const result = await params["~standard"].validate(given);
  if (result.issues === undefined) return result.value;
  const lines = result.issues.map((issue) => `  ${pathText(issue)}${issue.message}`);
  throw new FanfoldError(
    "PARAMS_INVALID",
    `The parameters do not match the job's schema:\n${lines.join("\n")}`,
  );
}

function pathText(issue: SchemaIssue): string {
  if (issue.path === undefined || issue.path.length === 0) return "";
  const keys = issue.path.map((part) => String(typeof part === "object" ? part.key : part));
  return `${keys.join(".")}: `;
}
