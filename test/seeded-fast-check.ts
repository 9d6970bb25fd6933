/**
 * fast-check with the seed of the run, so that a commit passes or fails the same way in every run. `vitest.config.ts` gives this module to
 * every test that imports `fast-check`; other tests do not load it.
 */
import * as fc from "fast-check";
import { testSeed } from "./sweeps.js";

export * from "fast-check";

/** Keeps the seed, which the function of fast-check would replace together with all other settings. */
export function configureGlobal(parameters: fc.GlobalParameters): void {
  fc.configureGlobal({ seed: testSeed, ...parameters });
}

configureGlobal({});

const surrogates = { first: 0xd800, count: 0x800 } as const;

/**
 * The same draws as fast-check's unit `"binary"`. That unit keeps a map of all 1.1 million characters, which takes seconds to build and
 * makes every later garbage collection slow.
 */
const anyCharacter = fc.nat({ max: 0x10ffff - surrogates.count }).map(
  (index) => String.fromCodePoint(index < surrogates.first ? index : index + surrogates.count),
  (text) => {
    if (typeof text !== "string" || !/^\P{Cs}$/u.test(text)) throw new Error("not a character");
    const code = text.codePointAt(0)!;
    return code < surrogates.first ? code : code - surrogates.count;
  },
);

export function string(constraints: fc.StringConstraints = {}): fc.Arbitrary<string> {
  return fc.string(constraints.unit === "binary" ? { ...constraints, unit: anyCharacter } : constraints);
}
