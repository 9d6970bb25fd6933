import { expect, it } from "vitest";
import { differences } from "./differences.js";

it.each([
  ["answer", '{"a":{"b":1}}', '{"a":{"b":1,"c":2},"d":3}'],
  ["answer", '{"warnings":[]}', '{"warnings":["new"]}'],
  ["report", '{"wallMs":5,"stages":[{"tasks":1},{"tasks":2}]}', '{"wallMs":9,"stages":[{"tasks":3}]}'],
] as const)("allows the %s %s to become %s", (likeness, before, after) => {
  expect(differences(before, after, likeness)).toEqual([]);
});

it.each([
  ["rows", "a\nb\n", "a\n", "line 2"],
  ["rows", "a", "a\nb", "line 2"],
  ["rows", '{"a":1}', '{"a":1,"b":2}', "line 1"],
  ["answer", '{"type":"decimal(9,1)"}', '{"type":{"kind":"decimal"}}', ".type"],
  ["answer", '{"a":1}\n{"a":2}\n', '{"a":1}\n{"a":3}\n', "[1].a"],
  ["answer", '{"a":[1]}', '{"a":[1,2]}', ".a"],
  ["report", '{"wallMs":5}', "{}", ".wallMs"],
  ["report", '{"stages":[{}]}', '{"stages":[]}', ".stages"],
  ["report", '[{"error":{"code":"A"}}]', '[{"error":{"code":"B"}}]', "[0].error.code"],
  ["report", "{}", "not JSON", "line 1"],
] as const)("reports the %s %j that has become %j", (likeness, before, after, where) => {
  expect(differences(before, after, likeness)).toEqual([expect.stringContaining(`${where} was`)]);
});
