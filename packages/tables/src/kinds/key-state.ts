/** Decides from the marks of a run's outputs what its key means there. */
import { type Basis, FanfoldError, isTwinDigest, markConflict, markOutcome, recoverWith } from "@fanfold/job";
import type { NamedMark } from "../input/unmarked-outputs.js";

export interface RunKey {
  readonly name: string;
  readonly key: string;
  readonly digest: number;
  readonly knownBy: "folder" | "sinks" | "nobody";
}

export interface KeyState extends Pick<Basis, "digest" | "adopted"> {
  /** Whether all outputs have the key. */
  readonly isRepeat: boolean;
}

/** @throws `OUTPUT_CONFLICT` if it is unknown whether an output has the run's rows */
export function keyStateOf(
  run: RunKey,
  marks: readonly NamedMark[],
  recover: readonly string[] = [],
): KeyState {
  const [{ key }, isConfirmed] = [run, recover.includes("repeat")];
  // An odd digest conflicts with no other, and a renamed job still finds it.
  const digest = isConfirmed && run.digest % 2 === 0 ? run.digest + 1 : run.digest;
  const step = { from: 0, to: digest, ahead: [], key };
  const adopted: { output: string; mark: number }[] = [];
  for (const { output, place, mark, others = [], isUnknown } of marks) {
    if (markOutcome(step, mark) === "conflict") throw markConflict(step, place);
    // Another job may make other rows of the same input, so this is not proof of a repeat.
    const twin = others.find(([, each]) => isTwinDigest(each, run.digest))?.[0];
    if (mark !== 0 || (twin === undefined && !isUnknown) || recover.includes("all")) continue;
    // A schedule, whose digests are odd, takes no answer.
    const way =
      twin && run.digest % 2 === 1
        ? `submit the schedule with --name ${twin}`
        : `add ${recoverWith("repeat")}`;
    const ways = `If it has this run's rows, ${way}. Otherwise`;
    const message =
      twin === undefined
        ? `${place} was rolled back, and it is unknown whether that has undone the key ${JSON.stringify(key)}. ${ways} add ${recoverWith("all")}.`
        : `${place} has the key ${JSON.stringify(key)} from a job named ${twin}, with the same inputs and parameters, so ${run.name} adds nothing. ${ways} give each job keys or a parameter of its own.`;
    if (!isConfirmed) throw new FanfoldError("OUTPUT_CONFLICT", message, { details: { path: place } });
    adopted.push({ output, mark: digest });
  }
  const haveKey = marks.filter(({ mark }) => mark !== 0).length + adopted.length;
  return {
    isRepeat: run.knownBy !== "nobody" && marks.length > 0 && haveKey === marks.length,
    digest,
    ...(adopted.length > 0 && { adopted }),
  };
}
