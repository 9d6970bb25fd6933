/** Sorts the samples that Linux's `perf` took of a whole command by what the processor was doing. */

/** The first pattern that matches `symbol (file)` names the share. */
const patterns: Readonly<Record<string, RegExp>> = {
  system: /\(\[kernel/,
  checksums: /sha256|crc32/,
  // V8's generated code has no file, so perf names a map of its symbols instead.
  "JavaScript and kernels": /Builtins_|\/perf-\d+\.map\)/,
  strings:
    /StringSplit|StringIndices|SubString|WriteToFlat|CopyChars|NewRaw\w+String|Factory::AllocateRaw|simdutf/,
  "rest of Node": /./,
};

export const shareNames: readonly string[] = Object.keys(patterns);

/** Counts the lines of `perf script -F ip,sym,dso`, in the order of `shareNames`. */
export function countShares(samples: string): number[] {
  const lines = samples.split("\n").filter((line) => line !== "");
  const names = lines.map((line) => shareNames.find((name) => patterns[name]!.test(line)));
  return shareNames.map((share) => names.filter((name) => name === share).length);
}
