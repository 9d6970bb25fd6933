/** Detects an earlier output among an input's own files, whose rows might then be read twice. */

/** Returns a warning if some of the `paths` are inside one of the `outputs` folders and others are not. */
export function mixedOutputWarning(
  input: string,
  paths: Iterable<string>,
  outputs: ReadonlySet<string>,
): string | undefined {
  if (outputs.size === 0) return undefined;
  let found: string | undefined;
  let hasPlain = false;
  for (const path of paths) {
    const output = outputAround(path, outputs);
    found ??= output;
    hasPlain ||= output === undefined;
    if (found !== undefined && hasPlain)
      return `the input ${input} has the output of an earlier job in ${found} beside other files, so rows may be read twice; move the output away, or select the files with a glob`;
  }
  return undefined;
}

function outputAround(path: string, outputs: ReadonlySet<string>): string | undefined {
  for (let end = path.lastIndexOf("/"); end > 0; end = path.lastIndexOf("/", end - 1))
    if (outputs.has(path.slice(0, end))) return path.slice(0, end);
  return undefined;
}
