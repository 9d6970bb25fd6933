/**
 * Decides from the marks of a job's outputs where one run of a load begins (`Load` in `job`), and records where it ends.
 *
 * If all marks are equal, the run loads what their list lacks. Otherwise a commit was interrupted, or an output is new. The run
 * then reads exactly what the last outputs lack, and only these outputs take its rows. That needs nothing of the interrupted run
 * but its list, and is safe even if that run is still alive.
 */
import { type Basis, FanfoldError, type OutputMark } from "@fanfold/job";
import { type ListNote, LoadedFiles, type LoadRecord } from "./loaded-files.js";
import { adoptedMarks, checkNotRenamed, checkSuccessor, type LoadOutputs } from "./unmarked-outputs.js";

export interface StepOptions extends LoadOutputs {
  readonly out: string;
}

export class LoadStep {
  readonly lists: LoadedFiles;
  /** The earliest mark, and the number of its load. */
  readonly from: number;
  readonly load: number;
  /** The other marks, earliest first. If there are any, the run ends at the first. */
  readonly ahead: readonly number[];
  adopted: NonNullable<Basis["adopted"]> = [];
  /** The note of the list that the run compares its files with. */
  note: ListNote = {};
  readonly #options: StepOptions;

  private constructor(
    options: StepOptions,
    lists: LoadedFiles,
    marks: readonly { mark: number; load: number }[],
  ) {
    this.#options = options;
    this.lists = lists;
    this.from = marks[0]!.mark;
    this.load = marks[0]!.load;
    this.ahead = marks.slice(1).map(({ mark }) => mark);
  }

  /** @throws `OUTPUT_UNWRITABLE` if the marks do not tell what the outputs have loaded */
  static async open(given: StepOptions): Promise<LoadStep> {
    const lists = await LoadedFiles.at(given.out);
    const adopted = await adoptedMarks(lists, given);
    const marks = given.marks.map((each) => ({
      ...each,
      ...adopted.find(({ output }) => output === each.output),
    }));
    const options = { ...given, marks };
    const steps: (OutputMark & { readonly load: number })[] = [];
    for (const each of options.marks)
      if (!steps.some(({ mark }) => mark === each.mark))
        steps.push({ ...each, load: (await lists.headOf(each.mark)).load });
    steps.sort((one, other) => one.load - other.load);
    for (const [index, later] of steps.slice(1).entries()) {
      const earlier = steps[index]!;
      if (earlier.load > 0 && (await lists.markAt(later.mark, earlier.load)) !== earlier.mark)
        throw new FanfoldError(
          "OUTPUT_UNWRITABLE",
          `${earlier.place} and ${later.place} were loaded by separate runs of ${options.name}, with different files or rows. Load them with two jobs, or give one of them a new name or table, which is then loaded from the beginning.`,
        );
    }
    const note = await lists.noteOf((steps[1] ?? steps[0]!).mark);
    await checkSuccessor(lists, given, { ...note, adopted });
    return Object.assign(new LoadStep(options, lists, steps), { adopted, note });
  }

  get isCatchingUp(): boolean {
    return this.ahead.length > 0;
  }

  /** Names the outputs that take the run's rows. */
  get behind(): string {
    return this.#options.marks.flatMap(({ place, mark }) => (mark === this.from ? place : [])).join(" and ");
  }

  checkNotRenamed(sharedWith: (mark: number) => Promise<string | undefined>): Promise<void> {
    return checkNotRenamed(this.#options, sharedWith);
  }

  /** Writes the list of this run, and returns its mark. @throws `OUTPUT_UNWRITABLE` */
  async record(load: LoadRecord): Promise<number> {
    const { name, marks } = this.#options;
    const outputs = Object.fromEntries(
      marks.map(({ output, mark, unmarked }) => [output, mark === 0 ? (unmarked ?? null) : null]),
    );
    if (await this.lists.hasConditionalWrites())
      return await this.lists.add(name, this.from, { ...load, outputs });
    const [reader, unit] = load.positions === undefined ? ["newFiles()", "file"] : ["newRows()", "row"];
    throw new FanfoldError(
      "OUTPUT_UNWRITABLE",
      `${reader} cannot load into ${this.#options.out}: its store has no conditional writes, so two runs could load a ${unit} twice.`,
    );
  }
}
