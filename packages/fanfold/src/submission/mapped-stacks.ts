/** Makes the stacks of a job's errors name its author's files, in a process that belongs to the caller. */

/** The settings are process-wide, so calls that overlap share one change of them. */
let calls = 0;
let restore = (): void => {};

/** Stacks that are made while `run` is under way follow source maps. Afterwards the process formats them as before. */
export async function withMappedStacks<T>(run: () => T): Promise<Awaited<T>> {
  if (calls === 0) restore = mapStacks();
  calls += 1;
  try {
    return await run();
  } finally {
    calls -= 1;
    if (calls === 0) restore();
  }
}

/** Returns the function that undoes it. */
function mapStacks(): () => void {
  const wasEnabled = (process as { sourceMapsEnabled?: boolean }).sourceMapsEnabled ?? false;
  // Test runners replace Node's formatter by one that knows only the files that they have compiled.
  const formatter = Error.prepareStackTrace;
  Reflect.set(Error, "prepareStackTrace", undefined);
  process.setSourceMapsEnabled(true);
  return () => {
    process.setSourceMapsEnabled(wasEnabled);
    // Unless the job has installed its own meanwhile.
    Error.prepareStackTrace ??= formatter;
  };
}
