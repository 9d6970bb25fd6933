import { deepStrictEqual } from "node:assert";
import { from, isMain, runJob, sum } from "fanfold";

const days = from("tiny.csv")
  .filter((sale) => sale.cents >= 500)
  .groupBy("day", { cents: sum("cents") })
  .orderBy("day");
export default days;

async function asJob() {
  const run = await runJob(import.meta.url, { workers: 1 });
  const rows = [];
  for await (const row of run.output("result")) rows.push(row);
  run.close();
  return rows;
}

if (isMain(import.meta)) {
  deepStrictEqual(await days.toArray(), await asJob());
  const times = [[], []];
  for (let pair = 0; pair < 9; pair += 1)
    for (const [n, run] of [() => days.toArray(), asJob].entries()) {
      const startedMs = performance.now();
      await run();
      times[n].push(performance.now() - startedMs);
    }
  console.log(JSON.stringify(times.map((own) => own.sort((a, b) => a - b)[4])));
}
