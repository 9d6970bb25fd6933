/** Makes the decisions about a job of chains that only the client can make: its name, its paths and its guessed readers. */

import { createHash } from "node:crypto";
import { writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { DueTimes } from "@fanfold/coordinator";
import { withChainBinding } from "@fanfold/dataflow";
import { describeThrown, FanfoldError, type Warning, type WarningOptions, withCode } from "@fanfold/job";
import {
  type BoundInput,
  bundleParts,
  type ChainBinding,
  type ChainInput,
  type ChainPipeline,
  exportedChains,
  scriptWarnings,
  undatedName,
} from "@fanfold/planner";
import { inStoreRunAt, resolveLocation, type StoreRun } from "@fanfold/stores";
import { guessReader, type SkipLimits, temporaryFolder, withTableFields } from "@fanfold/tables";
import { loadExport, registerTableKinds } from "@fanfold/worker";
import { warnCaller } from "../process-warnings.js";
import { changesWithTime, earlierPaths, guessFromLatest } from "./earlier-paths.js";
import { fileList, type GivenInputs } from "./given-inputs.js";
import { withMappedStacks } from "./mapped-stacks.js";

registerTableKinds();

interface Code {
  readonly jobFile: string;
  readonly code: Uint8Array;
  readonly digest: string;
}

export interface BindingOptions extends WarningOptions {
  readonly skipBadRecords?: number | undefined;
  readonly skipBadFiles?: number | undefined;
  readonly inputs?: GivenInputs | undefined;
  readonly params?: unknown;
  /** The run that the guesses and the measuring of inputs share. @internal */
  readonly storeRun?: StoreRun | undefined;
  /** One of these is set for a schedule. Its `params` then have the first due time. */
  readonly cron?: string | undefined;
  readonly after?: string | undefined;
  readonly timeZone?: string | undefined;
  readonly period?: "hour" | "day" | "month" | undefined;
  /** The binding of a job that is resumed with changed code. */
  readonly earlierBinding?: ChainBinding | undefined;
  /** Writes a bundle that brings its packages and files, and returns the path from which it can be loaded. */
  readonly place?: ((bundle: Code) => Promise<string>) | undefined;
}

/** Returns the bundle with its binding, or unchanged if it exports no chains. @throws the errors of loading it, and of its inputs. @internal */
export async function withBoundChains(bundle: Code, options: BindingOptions): Promise<Code> {
  const binding = options.earlierBinding ?? (await bindingOf(bundle, options));
  if (binding === undefined) return bundle;
  const code = withChainBinding(bundle.code, binding);
  return { jobFile: bundle.jobFile, code, digest: createHash("sha256").update(code).digest("hex") };
}

async function bindingOf(
  bundle: Code,
  { inputs = [], params = {}, place, cron, after, timeZone = "UTC", period, ...limits }: BindingOptions,
): Promise<ChainBinding | undefined> {
  const text = new TextDecoder().decode(bundle.code);
  // Other jobs are not loaded here, because their top level would run once more. A CommonJS job has all of Fanfold's exports.
  if (!/\bbegin\d*\("from"/.test(text) || !/(?<![A-Z]\w*\.)\bfrom\d*\s*[(),:}]/.test(bundleParts(text).users))
    return undefined;
  const { chains, exported } = await withMappedStacks(() => chainsOf(bundle, params, place));
  if (chains === undefined) return undefined;
  const isSchedule = (cron ?? after) !== undefined;
  // This warning explains why a path from the command line is not found.
  warnCaller(withCode("OUTER_STATE", scriptWarnings(text, true)), limits);
  if (!isSchedule) warnCaller(misspelledParams(exported, Object(params), bundleParts(text).users), limits);
  const ofFiles = [...chains.inputs].flatMap(([name, { type }]) => (type === "files" ? name : []));
  const isNamed = typeof inputs === "object" && !Array.isArray(inputs);
  const given = new Map(
    isNamed ? Object.entries(inputs) : ofFiles.length === 1 ? [[ofFiles[0]!, inputs]] : [],
  );
  const unknown = [...given.keys()].find((name) => !chains.inputs.has(name));
  if (unknown !== undefined)
    throw new FanfoldError(
      "USAGE",
      `The job has no input ${unknown}; its inputs: ${[...chains.inputs.keys()].join(", ")}`,
    );
  const bound: BoundInput[] = [];
  const taken = new Map(chains.inputs);
  for (const [index, [name, input]] of [...chains.inputs].entries()) {
    const named = fileList(given.get(name) ?? []);
    const earlier = (): Iterable<readonly string[]> =>
      isSchedule && named.length === 0
        ? earlierPaths(exported, params, index, new DueTimes({ cron: "* * * * *", timeZone }, period))
        : [];
    // All runs share the names of the steps, so none may have the date of the first.
    const isDated = /\d/.test(name) && changesWithTime(earlier());
    const own = isDated ? undatedName(input, taken) : name;
    taken.set(own, input);
    bound.push({ name: own, ...(await boundInput(input, { given: named, earlier: earlier() }, limits)) });
  }
  const name = chains.nameOr(basename(bundle.jobFile));
  return { name, params, inputs: bound, ...(isSchedule && { base: process.cwd() }) };
}

/** Gives advice if the code never names a given parameter, and reads one that is not given. */
function misspelledParams(exported: unknown, params: object, code: string): Warning[] {
  const unread = Object.keys(params).filter((name) => !code.includes(name));
  if (unread.length === 0 || typeof exported !== "function") return [];
  const missing = new Set<string>();
  const get = (target: object, name: string | symbol): unknown => {
    if (typeof name === "string" && !(name in target) && code.includes(name)) missing.add(name);
    return Reflect.get(target, name);
  };
  try {
    exportedChains(exported, new Proxy(params, { get }));
  } catch {
    // A proxy cannot be cloned, for example.
    return [];
  }
  const text = `The job does not use the parameter ${unread.join(", ")}, but reads ${[...missing].join(", ")}, which is not given.`;
  return missing.size === 0 ? [] : [{ code: "SETUP_PROBLEM", text }];
}

async function chainsOf(
  bundle: Code,
  params: unknown,
  place: BindingOptions["place"],
): Promise<{ readonly chains: ChainPipeline | undefined; readonly exported: unknown }> {
  const { code, digest, jobFile } = bundle;
  using dir = temporaryFolder("fanfold-job-");
  try {
    const path = (await place?.(bundle)) ?? join(dir.path, `${digest}.mjs`);
    if (place === undefined) writeFileSync(path, code);
    const { exported } = await loadExport(path, jobFile);
    return { chains: exportedChains(exported, params), exported };
  } catch (cause) {
    if (cause instanceof FanfoldError) throw cause;
    throw new FanfoldError(
      "JOB_INVALID",
      `The function that ${jobFile} exports threw ${describeThrown(cause)}`,
      { cause },
    );
  }
}

async function boundInput(
  input: ChainInput,
  { given, earlier }: { readonly given: readonly string[]; readonly earlier: Iterable<readonly string[]> },
  { storeRun: run, ...limits }: SkipLimits & BindingOptions,
): Promise<Omit<BoundInput, "name">> {
  if (input.type !== "files") return {};
  const paths = (given.length > 0 ? given : input.paths).map(resolveLocation);
  // Paths that are given stay out of the bundle, because a URL may hold a credential.
  const own = given.length > 0 ? {} : { paths };
  const { format } = input;
  if (format !== undefined) {
    const guessed = await inStoreRunAt(paths, () => withTableFields(paths, format.reader), { run });
    return { ...own, ...(guessed && { guessed }) };
  }
  const { reader: guessed, guesses: warnings } = await guessFromLatest(paths, earlier, (each) =>
    inStoreRunAt(each, () => guessReader(each, limits, input.corrected), { run }),
  );
  return { ...own, guessed, warnings };
}
