/** Prepares a job's code for an engine: from its file, or from the archive of `fanfold pack`. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { FanfoldError } from "@fanfold/job";
import { loadDefinition } from "@fanfold/worker";
import { type Bundle, bundleJob, type SubmitOptions } from "fanfold";
import { broughtToEngine, prepareRun, withBoundChains, withUnsentVariables } from "fanfold/internal";
import { JobFolder, taskProgram } from "./job-folder.js";
import { sparkProgram } from "./spark.js";
import { sparkProgramText } from "./spark-programs.js";

export interface EngineCode {
  readonly prepared: Awaited<ReturnType<typeof prepareRun>>;
  /** Adds the bundle, and the files that the engine's machines lack, to a job's folder. */
  addTo(folder: JobFolder): Promise<void>;
}

/** The description of the bundle in the folder `job` of an archive. */
export const packedName = "bundle.json";

export const bundleNameOf = ({ digest }: Pick<Bundle, "digest">): string => `${digest}.mjs`;

/** @param dir a local folder for the job's code, which is loaded here for planning */
export async function codeOfFile(jobFile: string, options: SubmitOptions, dir: string): Promise<EngineCode> {
  const bundle = await bundleJob(jobFile, options);
  const prepared = withUnsentVariables(
    await prepareRun(bundle, options, { dir, collectRecords: false }),
    options,
  );
  const brought = await broughtToEngine(bundle, options, dir);
  return {
    prepared,
    async addTo(folder) {
      const task = fileURLToPath(import.meta.resolve("@fanfold/runners/task"));
      writeFileSync(join(folder.path, taskProgram), readFileSync(task));
      writeFileSync(join(folder.path, sparkProgram), sparkProgramText("fanfold_runner"));
      writeFileSync(join(folder.path, bundleNameOf(bundle)), brought.bundle.code);
      for (const part of brought.parts) writeFileSync(folder.partPath(part.digest), await part.code());
    },
  };
}

/** @param path the folder `job` of the unpacked archive, which every machine has */
export async function codeOfPack(path: string, options: SubmitOptions, dir: string): Promise<EngineCode> {
  if (options.external !== undefined || options.files !== undefined)
    throw new FanfoldError("USAGE", "The job is already packed: give --file and --external to fanfold pack.");
  const packed = JSON.parse(readFileSync(join(path, packedName), "utf8")) as Omit<Bundle, "code">;
  const place = (bundle: Bundle): Promise<string> =>
    new JobFolder(path).placed(bundle.code, join(dir, bundleNameOf(bundle)));
  const code = readFileSync(join(path, bundleNameOf(packed)));
  const bundle = await withBoundChains({ ...packed, code }, { ...options, place });
  const definition = await loadDefinition(await place(bundle), bundle.jobFile);
  return {
    prepared: withUnsentVariables(
      await prepareRun(bundle, options, { dir, collectRecords: false, definition }),
      options,
    ),
    addTo: async (folder) => writeFileSync(join(folder.path, bundleNameOf(bundle)), bundle.code),
  };
}
