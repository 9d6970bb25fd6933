/**
 * An output that has rows and no mark is usually new to the job, and then takes all input. But it may also have lost its mark, or have it
 * under the job's earlier name. If the lists show that, the user says which rows it has.
 */
import { type Basis, FanfoldError, type OutputMark, recoverWith } from "@fanfold/job";
import type { ListNote, LoadedFiles, StoredList } from "./loaded-files.js";

export interface NamedMark extends OutputMark {
  readonly output: string;
}

export interface LoadOutputs {
  readonly name: string;
  readonly marks: readonly NamedMark[];
  readonly recover: readonly string[];
}

/** The number of runs that a refusal offers. */
const offeredMax = 3;

/** Returns the marks that the user's answers give to outputs without one. @throws `OUTPUT_CONFLICT` if an answer is needed */
export async function adoptedMarks(
  lists: LoadedFiles,
  { name, marks, recover }: LoadOutputs,
): Promise<readonly { readonly output: string; readonly mark: number }[]> {
  const answer = (kind: string): string | undefined =>
    recover.find((each) => each.startsWith(`${kind}=`))?.slice(kind.length + 1);
  const adopted: { output: string; mark: number }[] = [];
  for (const each of marks) {
    const { output, mark, others = [], unmarked, isUnknown } = each;
    if (mark !== 0) continue;
    const earlierName = answer("name");
    const renamed = others.find(([other]) => other === earlierName);
    if (renamed !== undefined) adopted.push({ output, mark: renamed[1] });
    if (renamed !== undefined || unmarked === undefined) continue;
    const all = [...(await lists.listsOf(name)), ...(earlierName ? await lists.listsOf(earlierName) : [])];
    const own = all.filter(({ outputs }) => outputs === undefined || Object.hasOwn(outputs, output));
    const [last] = own;
    // Without `outputs`, a list shows only that some output had the mark of the one before.
    const hasLostMark =
      last?.outputs === undefined
        ? last !== undefined && last.load > 1 && marks.every((any) => any.mark === 0)
        : last.outputs[output] !== unmarked;
    if (last === undefined || !(hasLostMark || isUnknown)) continue;
    if (answer("list") !== undefined) adopted.push({ output, mark: Number(answer("list")) });
    else if (!recover.includes("all")) throw await lostMarkError(lists, each, own);
  }
  return adopted.filter(({ mark }) => mark !== 0);
}

/** Records a new name at the marks of the old one, which stay in the outputs, and refuses a run under the old name. @throws `OUTPUT_CONFLICT` */
export async function checkSuccessor(
  lists: LoadedFiles,
  { name, marks, recover }: LoadOutputs,
  { adopted, renamed = {} }: Pick<ListNote, "renamed"> & { readonly adopted: NonNullable<Basis["adopted"]> },
): Promise<void> {
  for (const { output, mark } of recover.some((each) => each.startsWith("name=")) ? adopted : [])
    await lists.addToNote(mark, { renamed: { ...(await lists.noteOf(mark)).renamed, [output]: name } });
  const taken = marks.find(
    ({ output, mark }) => mark !== 0 && Object.hasOwn(renamed, output) && renamed[output] !== name,
  );
  if (taken === undefined || recover.includes("all")) return;
  throw new FanfoldError(
    "OUTPUT_CONFLICT",
    `${name} was renamed to ${renamed[taken.output]}, and does not know what that job has loaded into ${taken.place} since. Run it under the new name. If that has loaded nothing, run this one once with ${recoverWith("all")}.`,
  );
}

async function lostMarkError(
  lists: LoadedFiles,
  { place, isUnknown }: NamedMark,
  own: readonly StoredList[],
): Promise<FanfoldError> {
  const offered = own.slice(0, offeredMax);
  const lines: string[] = [];
  for (const { id, load, atMs } of offered) {
    let read = JSON.stringify(await lists.positionsOf(id));
    for await (const batch of lists.filesOf(id)) {
      read = batch.findLast((file) => file[0] === load && file[5] === undefined)?.[1] ?? read;
      if (batch.at(-1)?.[0] !== load) break;
    }
    lines.push(
      `  ${recoverWith(`list=${id}`)}  (${new Date(atMs).toISOString()}, up to ${read ?? "no new file"})`,
    );
  }
  const { parent } = offered.at(-1)!;
  if (parent !== 0) lines.push(`  ${recoverWith(`list=${parent}`)}  (the run before that)`);
  const cause = isUnknown
    ? "it was rolled back, or left out of a run"
    : "it was replaced by a copy, damaged, or rolled back to before the first load";
  const message = `${place} has rows, but no record of what ${own[0]!.job} has loaded into it, because ${cause}. Nothing was loaded. Name the last run whose rows it has; some of these may have failed:\n${lines.join("\n")}\nIf it has no rows of this job, add ${recoverWith("all")}.`;
  return new FanfoldError("OUTPUT_CONFLICT", message, { details: { path: place } });
}

/**
 * Refuses the first load into an output if a job with another name has loaded the same input there.
 *
 * @param sharedWith returns an input of this run that the list with this id has too
 * @throws `OUTPUT_CONFLICT`
 */
export async function checkNotRenamed(
  { name, marks, recover }: LoadOutputs,
  sharedWith: (mark: number) => Promise<string | undefined>,
): Promise<void> {
  for (const { place, mark, others = [], unmarked } of recover.includes("all") ? [] : marks)
    for (const [other, otherMark] of mark === 0 && unmarked !== undefined ? others : []) {
      // The other job may keep its lists in another folder.
      const shared = await sharedWith(otherMark).catch((error: unknown) =>
        error instanceof FanfoldError ? undefined : Promise.reject(error),
      );
      if (shared === undefined) continue;
      const message = `A job named ${other} has loaded ${shared} into ${place}, so ${name} adds nothing. If this is that job under a new name, run it once with ${recoverWith(`name=${other}`)}. If it makes other rows, run it once with ${recoverWith("all")}.`;
      throw new FanfoldError("OUTPUT_CONFLICT", message, { details: { path: place } });
    }
}
