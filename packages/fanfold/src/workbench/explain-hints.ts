/** Derives performance advice from a job's definition. */

import { type Obstacle, type PathOptions, type Program, programOfJob, recordPathOf } from "@fanfold/dataflow";
import { type AnyJob, isIdentity, switchedOff } from "@fanfold/job";

/** The explanation of each obstacle to a faster path. */
const reasons: Readonly<Record<Exclude<Obstacle, "undeclaredFields">, string>> = {
  map: "map is called with each record; if it only counts words or picks declared fields, replace it with countEach() or keyBy(), which create no records",
  partitioner: "the partitioner is called with each key, so a kernel cannot aggregate them",
  groupBy: "groupBy is called with each key, so a kernel cannot aggregate them",
  folders: "partition columns are not stored in the files, so map is called with each record",
  pattern:
    "map is called with each word; with a pattern that is one repeated class of characters, such as /\\w+/, words are counted in the bytes",
  repeatedField: "splitFields() names a field twice; if it names each one once, a kernel can read them",
  bigint: "a kernel cannot read fields of type bigint; it can read int32 and number",
  dates: "a kernel cannot read fields of types date and timestamp; it can if they are declared as string",
  cells:
    'a kernel cannot read these cells; it can with " for quotes, an ASCII delimiter and no number or boolean in nulls',
  skipping:
    "each record and key is processed separately, so that bad ones can be skipped; without skipBadRecords, kernels process them in batches",
};

export const unsplitHint: string =
  "one task reads each CSV file, because setup or teardown may keep state from row to row; if they do not, --split-size or csv({ multiline: false }) splits large files";

export function reasonOf(obstacle: Obstacle, program: Program): string {
  return obstacle === "undeclaredFields"
    ? `${program.kind === "map" ? program.reader.kind : "the reader"}() makes an object of each record; with { fields } it reads only those that are declared`
    : reasons[obstacle];
}

export function switchHints(): readonly string[] {
  const off = switchedOff();
  return off.length === 0 ? [] : [`these optimizations are switched off in this process: ${off.join(", ")}`];
}

/** Returns advice on how to make the job faster. */
export function hintsOf(job: AnyJob, options: PathOptions): readonly string[] {
  const { obstacle } = recordPathOf(job, options);
  const { combine, reduce } = job;
  const hints = obstacle === undefined ? [] : [reasonOf(obstacle, programOfJob(job, "map"))];
  if (combine === undefined && typeof reduce === "function" && !isIdentity(reduce))
    hints.push(
      "every pair is sorted and shuffled; a combiner, or a built-in reducer such as sum(), reduces their number",
    );
  return hints;
}
