/** `fanfold describe`: prints `describe()` of an input. A second pass adds a histogram or the commonest values of each field. */
import { jsonTextOf } from "@fanfold/formats";
import { FanfoldError, type GuessOptions, visibleText } from "@fanfold/job";
import { rowTable } from "@fanfold/tables";
import { from, guess } from "fanfold";
import { distributionOf, distributionText } from "../display/distributions.js";

const onlyShown = { failOnWarnings: false };

export async function describe(
  paths: readonly string[],
  options: { readonly json: boolean; readonly guess?: GuessOptions },
): Promise<void> {
  if (paths.includes("-"))
    throw new FanfoldError("USAGE", "describe reads its input twice, so it cannot take standard input.");
  const input = from<unknown>(paths, guess(options.guess));
  // Lines of text are one field.
  const table = input.map((row) =>
    typeof row === "object" && !Array.isArray(row) ? (row ?? {}) : { value: row },
  );
  const summaries = await table.describe().toArray(onlyShown);
  const distributions = summaries.map(distributionOf);
  let rows = 0;
  for await (const row of table.iterate(onlyShown) as AsyncIterable<Readonly<Record<string, unknown>>>) {
    rows += 1;
    for (const [n, { field }] of summaries.entries()) {
      const value = Object.hasOwn(row, field) ? row[field] : undefined;
      if (value !== undefined && value !== null) distributions[n]?.add(value);
    }
  }
  const results = distributions.map((each) => each?.result() ?? {});
  const shown = summaries.map(({ mean, ...summary }, n) => ({
    ...summary,
    mean:
      mean === undefined || Math.abs(mean) >= 1e5 ? mean && Math.round(mean) : Number(mean.toPrecision(6)),
    values: distributionText(results[n]!),
  }));
  const lines = options.json
    ? [
        visibleText(
          jsonTextOf({ rows, fields: summaries.map((summary, n) => ({ ...summary, ...results[n] })) }),
        ),
      ]
    : [
        ...rowTable(shown, [], process.stdout.columns || undefined),
        `${rows.toLocaleString("en")} ${rows === 1 ? "row" : "rows"}; distinct is an estimate`,
      ];
  process.stdout.write(lines.map((line) => `${line}\n`).join(""));
}
