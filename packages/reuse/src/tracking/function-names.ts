/** Finds the variables that a function captures, from its source text. */
import { readFileSync } from "node:fs";
import { type OuterNames, outerNamesOf } from "@fanfold/planner";

const textsMax = 10_000;
let namesByText: Map<string, OuterNames | undefined> | undefined;

/** Returns the same as `outerNamesOf`, and remembers it. */
export function namesOf(text: string): OuterNames | undefined {
  if (namesByText === undefined || namesByText.size >= textsMax) namesByText = namesOfEngine();
  return namesByText.getOrInsertComputed(text, outerNamesOf);
}

/**
 * Returns the results that the build has computed for Fanfold's own part of a bundle. A job reaches more of that code
 * than of its own, and parsing it would take a tenth of a short run.
 */
function namesOfEngine(): Map<string, OuterNames | undefined> {
  try {
    const file = new URL("outer-names.json", import.meta.resolve("@fanfold/worker/executor"));
    return new Map(JSON.parse(readFileSync(file, "utf8")) as [string, OuterNames][]);
  } catch {
    return new Map();
  }
}
