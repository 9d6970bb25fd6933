/** Every exported value and every step is main, lower level or internal. */
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { counterpartOf, levelsOf, mainNames } from "../../scripts/api-reference/levels.js";
import { publicNames } from "../../scripts/api-reference/public-names.js";
import { sectionsOf, stepsOf } from "../../scripts/api-reference/sections.js";

const exported = publicNames(fileURLToPath(new URL("../../packages", import.meta.url)));
const entries = [...exported, ...stepsOf(exported)].filter(
  ({ declarations: [first] }) => first?.kind !== "interface" && first?.kind !== "type",
);

it("gives each value and step exactly one level", () => {
  const unclear = entries.filter((entry) => levelsOf(entry).length !== 1).map(({ name }) => name);
  expect(unclear, "mark these as scripts/api-reference/levels.ts describes").toEqual([]);
});

it("lists only main names that exist", () => {
  expect(mainNames.filter((main) => !entries.some(({ name }) => name === main))).toEqual([]);
});

it("leads from each lower-level name to a main one", () => {
  const counterparts = entries.flatMap((entry) => counterpartOf(entry) ?? []);
  expect(counterparts).toContain("joinOn");
  expect(
    counterparts.filter((name) => !mainNames.includes(name) && !mainNames.includes(`Rows.${name}`)),
  ).toEqual([]);
});

it("puts all main names first in the reference, and leaves out the internal ones", () => {
  const levels = sectionsOf(exported).flatMap((section) => section.entries.flatMap(levelsOf));
  expect(levels.indexOf("lower level")).toBe(mainNames.length);
  expect(levels).not.toContain("internal");
});
