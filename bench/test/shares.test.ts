import { expect, it } from "vitest";
import { countShares, shareNames } from "../speed/cpu-shares.js";

it("gives each sample of perf to one share", () => {
  const counts = countShares(` ffffffff81a0 crc32c_arch ([kernel.kallsyms])
 1c0a crc32_z (/usr/bin/node)
 7f31 [unknown] (/tmp/perf-41.map)
 19b2 Builtins_StringSplit (/usr/bin/node)
 12d4 v8::internal::Runtime_StringSplit (/usr/bin/node)
 7f99 malloc (/usr/lib/libc.so.6)
`);
  expect(Object.fromEntries(shareNames.map((name, at) => [name, counts[at]]))).toEqual({
    system: 1,
    checksums: 1,
    "JavaScript and kernels": 2,
    strings: 1,
    "rest of Node": 1,
  });
});
