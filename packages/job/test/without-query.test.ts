import { expect, it } from "vitest";
import { FanfoldError } from "../src/errors/fanfold-error.js";
import { hideQueries, shownJson } from "../src/errors/without-query.js";

it.each([
  [
    "https://h/a?as=attachment; filename=my a.csv&sig=k and https://h/b?x=1&y=2 fail",
    "https://h/a?… and https://h/b?… fail",
  ],
  ["cannot read https://h/a.csv?sig=k: it is gone", "cannot read https://h/a.csv?…: it is gone"],
  ["http://h:1/a?k:12: bad row (http://h/b?k).", "http://h:1/a?…:12: bad row (http://h/b?…)."],
  ["{ url: 'https://h/a?name*=UTF-8''a.csv&sig=k' }", "{ url: 'https://h/a?…' }"],
  ['["HTTPS://h?t=10:00:00Z&k,k","x"]', '["HTTPS://h?…","x"]'],
  ["https://h/my file.csv?sig=k is late", "https://h/my file.csv?… is late"],
  ["https://h/a?…", "https://h/a?…"],
])("hides the query in %s", (text, shown) => expect(hideQueries(text)).toBe(shown));

it.each([
  "s3://lake/day-?.csv has no files",
  "Is https://h/a right? Did you mean https://h/b?",
  'https://h/a.csv has no column; write "int32?" or int32?,',
])("leaves alone: %s", (text) => expect(hideQueries(text)).toBe(text));

it("an error has no query in its message, details or stacks", () => {
  const path = 'https://h/a.csv?name="a b"&sig=sesame';
  const cause = new Error("GET https://h/b?sig=sesame failed");
  const error = new FanfoldError("INPUT_UNREADABLE", `cannot read ${path}: gone`, {
    details: { path },
    cause,
  });
  expect(error).toMatchObject({
    message: "cannot read https://h/a.csv: gone",
    details: { path: "https://h/a.csv" },
  });
  expect(JSON.stringify([error.toReport(), error.stack])).not.toContain("sesame");
});

it("shown JSON stays valid", () => {
  const shown = shownJson({ lines: ['http://h/a?k\\"\nnext'], n: 1 });
  expect(JSON.parse(shown)).toEqual({ lines: ['http://h/a?…\\"\nnext'], n: 1 });
});
