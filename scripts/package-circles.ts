/** Finds circles among the packages, however they are declared or hidden. */
import { readFileSync } from "node:fs";
import { circlesIn } from "./import-circles.js";

/** Returns the packages of the workspace that a text imports, also late, or has as keys of its JSON. */
export function packagesNamedIn(text: string): readonly string[] {
  const names = text.matchAll(/(?:from |import\(|^ *)"(?:@fanfold\/([a-z]+)|fanfold)(?:\/\w+)?"[;):]/gm);
  return Array.from(names, ([, name = "fanfold"]) => name);
}

/** @param imported by package: those that its sources import */
export function packageCircles(imported: ReadonlyMap<string, readonly string[]>): readonly string[] {
  const needs = [...imported].map(([name, own]): [string, string[]] => {
    const declared = ["package.json", "tsconfig.json"].map((file) =>
      readFileSync(`packages/${name}/${file}`, "utf8"),
    );
    return [name, [...own, ...packagesNamedIn(declared.join())].filter((other) => other !== name)];
  });
  return circlesIn(new Map(needs)).map((circle) => `a circle of packages: ${circle.join(" → ")}`);
}
