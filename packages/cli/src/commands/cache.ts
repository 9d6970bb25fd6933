/** `fanfold cache`: lists the cached results of async steps, and removes them. */
import { bytesText } from "@fanfold/history";
import {
  type CachedStep,
  cacheDirName,
  cachedSteps,
  removeCachedStep,
  resolveLocation,
} from "@fanfold/storage";
import { FanfoldError } from "fanfold";
import { columns } from "../columns.js";
import { counted, countText } from "../figures.js";
import { printJson } from "../json-answer.js";
import { terminalSafe } from "../terminal-safe.js";

export interface CacheOptions {
  readonly cacheDir?: string;
  readonly step?: string;
  /** In milliseconds. */
  readonly olderThan?: number;
  readonly oldVersions: boolean;
  readonly prune: boolean;
  readonly json: boolean;
}

export async function cache(options: CacheOptions): Promise<void> {
  const { step, olderThan, oldVersions, prune } = options;
  if (prune && step === undefined && olderThan === undefined && !oldVersions)
    throw new FanfoldError(
      "USAGE",
      "Specify what to prune: --step NAME, --older-than TIME or --old-versions.",
    );
  const dir = resolveLocation(options.cacheDir ?? cacheDirName);
  const chosen = (await cachedSteps(dir)).filter(
    (each, index, all) =>
      each.step === (step ?? each.step) &&
      (olderThan === undefined || Date.now() - each.writtenMs > olderThan) &&
      (!oldVersions || all[index + 1]?.step === each.step),
  );
  if (prune) for (const each of chosen) await removeCachedStep(dir, each);
  if (options.json) return printJson({ dir, [prune ? "removed" : "steps"]: chosen });
  if (chosen.length > 0)
    process.stdout.write(
      `${columns(["STEP", "VERSION", "RESULTS", "SIZE", "WRITTEN"], chosen.map(cellsOf))}\n`,
    );
  const results = counted(
    chosen.reduce((sum, each) => sum + each.results, 0),
    "result",
  );
  process.stderr.write(
    `${terminalSafe(prune ? `Removed ${results} from ${dir}` : `${results} in ${dir}`)}\n`,
  );
}

function cellsOf({ step, version, results, bytes, writtenMs }: CachedStep): readonly string[] {
  const written = `${new Date(writtenMs).toISOString().slice(0, 16)}Z`;
  return [terminalSafe(step), terminalSafe(version), countText(results), bytesText(bytes), written];
}
