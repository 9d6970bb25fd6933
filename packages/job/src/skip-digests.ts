/**
 * Identifies what a task has skipped in its split or partition, so that it counts once if several stages read that.
 *
 * The digests travel as further lines of the task's first description, because protocol 9 and job table 7 have no field for
 * them. Results of earlier releases have none, so their logs replay with the counts that they had.
 */

/** A task's skipped files, or its skipped records with one error code. */
export interface SkipDigest {
  readonly unit: "files" | "records";
  readonly count: number;
  /** The hash of their places, in hexadecimal. */
  readonly hash: string;
}

const digestLine = /\n#skipped (\d+) (files|records) ([\da-f]+)/g;

export function withSkipDigests(description: string, digests: readonly SkipDigest[]): string {
  return description + digests.map(({ count, unit, hash }) => `\n#skipped ${count} ${unit} ${hash}`).join("");
}

export function skipDigestsIn(description: string): SkipDigest[] {
  return Array.from(description.matchAll(digestLine), ([, count, unit, hash]) => ({
    unit: unit as SkipDigest["unit"],
    count: Number(count),
    hash: hash!,
  }));
}

export function withoutSkipDigests(description: string): string {
  return description.replace(digestLine, "");
}
