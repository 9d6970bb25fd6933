// Runs one work, as in `node run.mjs fanfold csv-group`. The answer is written to a file named `out.*`.
import { writeFileSync } from "node:fs";

const [contender, work] = process.argv.slice(2);
const { works } = await import(`./${contender}.mjs`);
const rows = await works[work]?.();
if (Array.isArray(rows)) writeFileSync("out.json", JSON.stringify(rows));
