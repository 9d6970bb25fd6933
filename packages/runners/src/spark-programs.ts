/** Makes the Python programs of `spark/` single files, because Spark and its services take one. */
import { readFileSync } from "node:fs";

/** Returns a program with the modules that it imports from its folder in place of those imports. */
export function sparkProgramText(name: "fanfold_runner" | "fanfold_application"): string {
  const included = new Set<string>();
  const textOf = (module: string): string => {
    if (included.size === included.add(module).size) return "";
    const text = readFileSync(new URL(`${module}.py`, import.meta.resolve("@fanfold/runners/spark")), "utf8");
    return text.replace(/^from (fanfold_\w+) import .*\n/gm, (_, other: string) => textOf(other));
  };
  return textOf(name);
}
