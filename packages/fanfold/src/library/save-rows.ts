/** `save()` and `saveAll()`: runs whose rows go to files, folders, tables and sinks. */

import { join } from "node:path";
import {
  FanfoldError,
  type FileSizes,
  isInCatalog,
  isSink,
  loadSummary,
  needsAnotherRun,
  type OptionNames,
  type SaveOptions,
  type SaveResult,
  shownOption,
  type Writer,
} from "@fanfold/job";
import { Chain, WritingChain } from "@fanfold/planner";
import {
  currentStoreRun,
  resolveLocation,
  storeUsageSoFar,
  uninterrupted,
  urlLikeWarnings,
} from "@fanfold/stores";
import { checkSingleFile, publishSingleFile, stageSingleFiles } from "@fanfold/tables";
import { checkedChains, checkHasRows, planChains } from "./chain-plan.js";
import { ChainRun } from "./chain-run.js";
import { finishedFile, namesFile, notOneFile, writerOfFile } from "./file-formats.js";
import { chainOptions, inRunScope, type RunScope } from "./run-scope.js";
import type { SavedWarnings } from "./run-warnings.js";
import { saveStream } from "./save-stream.js";
import { isOutputStream } from "./taken-output.js";

const saveOptions: OptionNames<SaveOptions> = {
  ...chainOptions,
  force: ["overwrite"],
  mode: [],
  reload: [],
  once: [],
  partition: [],
  maxDeleted: [],
  recover: [],
  name: [],
};

export async function save(
  chain: Chain,
  to: unknown,
  second: object = {},
  third: SaveOptions & FileSizes = {},
): Promise<SaveResult> {
  checkHasRows(chain);
  if (isOutputStream(to)) return await saveStream(chain, to, second, third);
  if (isSink(to) || isInCatalog(Object(to).writer)) {
    const result = await saving({ chain }, second, (scope) =>
      runInto(join(scope.dir, "output"), { rows: written(chain, to as object) }, scope),
    );
    // The caller has not named this output, so its counters get no prefix.
    const counters = Object.entries(result.counters).map(([name, n]) => [
      name.replace(/^rows\.(?=(?:inserted|updated|deleted|unchanged|unmatched|outdated|blocked)$)/, ""),
      n,
    ]);
    return { ...result, counters: Object.fromEntries(counters) };
  }
  if (!("writer" in Object(second))) return await saveFiles({ [pathOf(to)]: chain }, second);
  const { rowsPerFile, bytesPerFile, files, ...options } = third;
  const sizes = Object.entries({ rowsPerFile, bytesPerFile, files }).filter(([, size]) => size !== undefined);
  const part = written(chain, second, sizes.length === 0 ? undefined : Object.fromEntries(sizes));
  if (namesFile(String(to))) return await saveFiles({ [pathOf(to)]: part }, options);
  return await saving({ chain }, options, (scope) => runInto(pathOf(to), { part }, scope));
}

export async function saveFolder(folder: string, outputs: object, options: SaveOptions): Promise<SaveResult> {
  if ("part" in checkedChains(outputs)) throw new FanfoldError("USAGE", '"part" is not a valid output name.');
  return await saving(outputs, options, (scope) => {
    if (folder === "-")
      scope.warn({
        code: "OUTPUT_FORM",
        text: 'saveAll() writes a folder named "-". For standard output, use save("-", writer).',
      });
    return runInto(pathOf(folder), outputs, scope);
  });
}

/** The files are first published in a hidden folder, where they get their final headers and types. */
export function saveFiles(outputs: object, options: SaveOptions): Promise<SaveResult> {
  return saving(outputs, options, async (scope) => {
    const { force = false, mode } = options;
    const all = Object.entries(checkedChains(outputs)).map(([path, chain], n) => ({
      path: pathOf(path),
      output: `file-${n + 1}`,
      chain: chain instanceof WritingChain ? chain : asFile(chain, path),
    }));
    const files = all.filter(({ chain }) => !(chain instanceof WritingChain));
    if ((mode ?? options.once ?? options.partition ?? options.maxDeleted) !== undefined)
      throw notOneFile(all[0]!.path);
    if (new Set(files.map(({ path }) => path)).size < files.length)
      throw new FanfoldError("USAGE", "Two outputs name the same file.");
    urlLikeWarnings(files.map(({ path }) => path)).forEach(scope.warn);
    for (const { path } of files) await checkSingleFile(path, force);
    const staging = stageSingleFiles(files.map(({ path }) => path));
    if (staging !== undefined) scope.folders.push(staging);
    const out = join(staging?.path ?? scope.dir, "output");
    const result = await runInto(
      out,
      Object.fromEntries(all.map(({ output, chain }) => [output, chain])),
      scope,
      files.map(({ path }) => path),
    );
    const finished: string[] = [];
    for (const { path, output } of files) finished.push(await finishedFile(join(out, output), path));
    scope.signal.throwIfAborted();
    for (const [n, { path }] of files.entries())
      await uninterrupted(() => publishSingleFile(finished[n]!, path, force)).catch((cause: unknown) => {
        if (n === 0) throw cause;
        const { code, message, details } = FanfoldError.from(cause);
        const published = files.slice(0, n).map((file) => file.path);
        throw new FanfoldError(
          code,
          `${message} These files are already published: ${published.join(", ")}`,
          { cause, details: { ...details, isPartlyPublished: true } },
        );
      });
    return result;
  });
}

type Saved = Omit<SaveResult, keyof SavedWarnings>;

async function saving(
  outputs: object,
  options: SaveOptions,
  run: (scope: RunScope) => Promise<Saved>,
): Promise<SaveResult> {
  const { warnings, ...saved } = await inRunScope(
    { method: "save", outputs, options, names: saveOptions },
    async (scope) => ({ ...(await run(scope)), ...storeUsageSoFar(), warnings: scope.warnings }),
  );
  return { ...saved, ...warnings.saved };
}

async function runInto(
  out: string,
  outputs: object,
  scope: RunScope,
  files: readonly string[] = [],
): Promise<Saved> {
  const run = new ChainRun(await planChains(outputs, out, scope), scope);
  const saved = await run.save(files).catch((error: unknown) => {
    if (error instanceof FanfoldError && error.details["isPartlyPublished"] === true)
      error.message += ". Running this again could write rows twice, so check what was published.";
    throw error;
  });
  const { newRows } = loadSummary(run.load);
  if (!needsAnotherRun(run.load, scope.options.reload)) return { ...saved, ...(newRows && { newRows }) };
  // An output that was behind has caught up, and the new files are still waiting.
  currentStoreRun()?.forget();
  return await runInto(out, outputs, { ...scope, dir: join(scope.dir, "again") });
}

function asFile(chain: Chain, path: string): Chain {
  const { link } = chain;
  if (link.type !== "step" || link.method !== "write") return written(chain, writerOfFile(path));
  if (link.given[1] !== undefined) throw notOneFile(path);
  return written(link.of, writerOfFile(path, link.given[0] as Writer));
}

function written(of: Chain, ...given: readonly unknown[]): Chain {
  return new Chain({ type: "step", of, method: "write", given }, of.runner);
}

function pathOf(given: unknown): string {
  if ((typeof given === "string" && given !== "") || given instanceof URL)
    return resolveLocation(String(given));
  throw new FanfoldError(
    "USAGE",
    `save takes a path or a sink, as in save("towns.csv"), not ${shownOption(given)}.`,
  );
}
