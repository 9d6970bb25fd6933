import { readFileSync } from "node:fs";
import { outerNamesOf } from "@fanfold/planner";
import { expect, it } from "vitest";
import { namesOf } from "../src/tracking/function-names.js";

it("has the captured names of Fanfold's own functions from the build, and they equal those of a parse", () => {
  const built = new Map(
    JSON.parse(readFileSync(new URL("../../worker/dist/bundle/outer-names.json", import.meta.url), "utf8")),
  );
  const source = readFileSync(new URL("../../../dist/job-entry.js", import.meta.url), "utf8");
  const sum = /^function sum\(.*?^\}/ms.exec(source)![0];
  expect(built.get(sum)).toEqual(outerNamesOf(sum));
  for (const text of built.keys()) expect(namesOf(text as string)).toEqual(outerNamesOf(text as string));
  expect(namesOf("(row) => row.price * rate")?.used).toEqual(["rate"]);
});
