/** `fanfold head`: prints the first rows of an input. */

import { jsonTextOf } from "@fanfold/formats";
import { type GuessOptions, visibleText } from "@fanfold/job";
import { firstRows, rowTable } from "@fanfold/tables";
import { printWarning } from "../display/print-warning.js";
import { surveyed } from "../scaffold/surveyed.js";

interface HeadOptions {
  readonly rows: number;
  readonly json: boolean;
  readonly guess?: GuessOptions;
}

export async function head(paths: readonly string[], options: HeadOptions): Promise<void> {
  const survey = await surveyed(paths, options.guess);
  // Dates are shown as the file has them, so warnings about their format do not apply.
  const ofFields = survey.fields.flatMap(({ name, warnings = [], dateFormat }) =>
    warnings.flatMap(({ code, text }) =>
      dateFormat === undefined && text !== "" ? { code, text: `${name}: ${text}` } : [],
    ),
  );
  const isWhole = survey.format === "jsonLines";
  for (const note of isWhole ? (survey.ofFiles ?? []) : [...survey.notes, ...ofFields]) {
    const { code, text } = typeof note === "string" ? ({ code: "DATA_UNUSUAL", text: note } as const) : note;
    printWarning({ code, text: visibleText(text) });
  }
  // The warnings come first, because they may explain why a row cannot be read.
  const rows = await firstRows(survey, options.rows);
  const names = isWhole ? [] : survey.fields.map(({ name }) => name);
  const lines = options.json ? rows.map((row) => visibleText(jsonTextOf(row))) : rowTable(rows, names);
  process.stdout.write(lines.map((line) => `${line}\n`).join(""));
}
