/**
 * Returns the line that the machine check (`probe`) prints if its machine cannot run the job. A machine that
 * cannot see the output cannot leave a report there, so the line travels through the engine, whose command
 * prints it. `fanfold_spark.py` also writes this form.
 */

export function refusalLine(problem: string): string {
  return `fanfold-refusal ${encodeURIComponent(problem)}\n`;
}

/**
 * Finds the first complete `fanfold-refusal` line in a command's output, and returns its reason why a machine
 * cannot run the job.
 */
export function refusalIn(printed: string): string | undefined {
  const encoded = /fanfold-refusal (\S+)\s/.exec(printed)?.[1];
  return encoded === undefined ? undefined : decodeURIComponent(encoded);
}
