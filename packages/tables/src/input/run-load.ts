/** One run of a job with `newFiles()` or `newRows()`. All such inputs share one list, and so one mark in each output. */
import { type Basis, FanfoldError, type Load, type Warn } from "@fanfold/job";
import { FileLoad } from "./file-load.js";
import { LoadStep, type StepOptions } from "./load-step.js";
import { PositionLoad } from "./position-load.js";

interface RunOptions extends StepOptions {
  /** Absolute globs of the files to read even if they are loaded. */
  readonly reload: readonly string[];
  readonly warn: Warn;
}

export interface RunLoad {
  readonly files: FileLoad;
  readonly positions: PositionLoad;
  /** Call it after all inputs are listed. With `isDry` no list is written, and `to` is meaningless. */
  end(isDry: boolean): Promise<{ readonly load: Load } & Pick<Basis, "adopted" | "changed">>;
}

/** @throws `OUTPUT_UNWRITABLE` if the marks do not tell what the outputs have loaded */
export async function openLoad(options: RunOptions): Promise<RunLoad> {
  const step = await LoadStep.open(options);
  const [files, positions] = [new FileLoad(step, options), await PositionLoad.open(step)];
  return {
    files,
    positions,
    async end(isDry) {
      const [{ from, ahead }, counts] = [step, await files.end()];
      const [{ hasMoved, positions: after }, { rows }] = [positions.end(), positions];
      const load = { from, ahead, ...counts, ...(rows && { rows: { ...rows, hasFiles: files.hasInputs } }) };
      await step.checkNotRenamed(
        async (mark) =>
          positions.sharedWith(await step.lists.positionsOf(mark)) ?? (await files.sharedWith(mark)),
      );
      const adopted = step.adopted.length > 0 && { adopted: step.adopted };
      if (step.isCatchingUp) {
        options.warn({
          code: "COMMIT_REPORT",
          text: `${step.behind} lacks ${rows ? "rows" : "files"} that the job's other outputs have, because it is new or a commit was interrupted. These are loaded first.`,
        });
        return { load: { ...load, to: ahead[0]! }, ...adopted };
      }
      const { changed } = files;
      // An adopted mark is stored even without new input, so that the next run needs no answer.
      if (isDry || (counts.files === 0 && !hasMoved && !adopted)) {
        if (!isDry) await files.noteRestated();
        if (changed !== undefined && !isDry) throw new FanfoldError("INPUT_CHANGED", changed);
        return { load: { ...load, to: from } };
      }
      const to = await step.record({ files: await files.entries(), positions: after });
      return {
        load: { ...load, to },
        ...adopted,
        ...(changed && { changed: `${changed} The other new files are loaded.` }),
      };
    },
  };
}
