/** The types that only the plan has assumed never cost a value, and are not lost silently. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { from } from "fanfold";
import { afterAll, expect, it } from "vitest";

const folder = mkdtempSync(join(tmpdir(), "fanfold-planned-"));
afterAll(() => rmSync(folder, { recursive: true }));
const options = { force: true, onWarning: () => undefined };

it("keeps a day through any function, unless that replaces it", async () => {
  type Loan = { due: Date; fee: number };
  const [input, out] = [join(folder, "loans.csv"), join(folder, "due.csv")];
  writeFileSync(input, "due,fee\n2025-07-09,3\n");
  const [loans, hasFee] = [from<Loan>(input), (loan: Loan) => loan.fee > 0];
  const chains = [
    [loans.filter(hasFee), "2025-07-09"],
    [loans.filter((loan) => hasFee(loan)), "2025-07-09"],
    [loans.map((loan) => ({ ...loan })), "2025-07-09"],
    [loans.map((loan) => Object.assign(loan, { due: "soon" })), "soon"],
  ] as const;
  for (const [chain, due] of chains) {
    const { warnings } = await (chain as typeof loans).save(out, options);
    expect([readFileSync(out, "utf8"), warnings]).toEqual([`due,fee\n${due},3\n`, []]);
  }
});

it.each(["jsonl", "parquet", "arrow"])(
  "drops no nested field that the plan did not expect in %s",
  async (ending) => {
    const [input, out] = [join(folder, "books.jsonl"), join(folder, `marked.${ending}`)];
    writeFileSync(input, '{"shelf":{"row":4}}\n');
    // biome-ignore lint/suspicious/noShadowRestrictedNames: in a script, the analysis takes this name for the built-in
    const Boolean = (shelf: object) => Object.assign(shelf, { isFull: true });
    await from<{ shelf: object }>(input)
      .filter((book) => Boolean(book.shelf) !== null)
      .save(out, options);
    expect(await from(out).toArray()).toEqual([{ shelf: { row: 4, isFull: true } }]);
  },
);

it("a join's condition costs no column its type, and is typed by both sides", async () => {
  const [visits, passes, out] = ["visits", "passes", "covered"].map((name) => join(folder, `${name}.csv`));
  writeFileSync(visits!, "guest,day\n1,2025-07-09\n1,2025-09-09\n");
  writeFileSync(passes!, "guest,day\n1,2025-08-01\n");
  type Dated = { guest: number; day: Date };
  const isCovered = (visit: Dated, pass: Dated) => visit.day <= pass.day;
  const [left, right] = [from<Dated>(visits!), from<Dated>(passes!)];
  const { warnings } = await left
    .joinOn(right, "guest", "left", { prefix: "pass_", where: (visit, pass) => isCovered(visit, pass) })
    .orderBy("day")
    .save(out!, options);
  expect([readFileSync(out!, "utf8"), warnings]).toEqual([
    "guest,day,pass_day\n1,2025-07-09,2025-08-01\n1,2025-09-09,\n",
    [],
  ]);
  // @ts-expect-error the condition gets the right row without the prefix
  left.joinOn(right, "guest", "left", { prefix: "pass_", where: (_visit, pass) => pass.pass_day });
  // @ts-expect-error a full join takes no condition
  left.joinOn(right, "guest", "full", { prefix: "pass_", where: isCovered });
});
