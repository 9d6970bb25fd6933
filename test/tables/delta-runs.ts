/** Runs a pipeline from a Delta table and a URL to another Delta table with the command, on any workers or engine. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { pythonAnswers } from "../../packages/formats/test/python.js";
import type { EngineCommand } from "../engines/engine-runs.js";
import { hasNginx, startNginx } from "../formats/nginx.js";
import { fanfold, tempFolder } from "../harness/fanfold-process.js";

const python = pythonAnswers<{ dir: string; creates?: true }, unknown>(`
import datetime, pyarrow as pa
from deltalake import DeltaTable, QueryBuilder, write_deltalake
def answer(request):
    orders = request["dir"] + "/orders"
    if "creates" in request:
        rows = {"day": [datetime.date(2026, 3, 1 + n % 3) for n in range(9)], "amount": [float(n) for n in range(9)]}
        write_deltalake(orders, pa.table(rows), partition_by=["day"])
        DeltaTable(orders).delete("amount = 8")
        return None
    table = DeltaTable(request["dir"] + "/out/revenue")
    return [table.version(), sorted(f"{row['day']} {row['total']}" for row in pa.table(QueryBuilder().register("t", table).execute("select * from t").read_all()).to_pylist())]
`);

const job = `import { csv, definePipeline, delta, sum } from "fanfold";
export default definePipeline({
  name: "revenue",
  inputs: { orders: delta({ fields: { day: "date", amount: "number" } }), rates: csv({ fields: { day: "date", rate: "number" } }) },
  plan({ orders, rates }, { params }) {
    const from = new Date(params.from as string);
    const totals = orders.filter((order) => order.day >= from).joinOn(rates, "day")
      .map(({ day, amount, rate }) => ({ day, amount: amount * rate })).groupBy(["day"], { total: sum("amount") });
    return { revenue: totals.write(delta({ fields: { day: "date", total: "number" }, partitionBy: ["day"] })) };
  },
});`;

/** Returns the URL of the rates, or their path if there is no nginx. */
async function servedRates(): Promise<string> {
  const nginx = hasNginx ? await startNginx(tempFolder()) : undefined;
  onTestFinished(() => nginx?.stop());
  const files = nginx?.files ?? tempFolder();
  writeFileSync(join(files, "rates.csv"), "day,rate\n2026-03-01,1\n2026-03-02,2\n2026-03-03,3\n");
  return `${nginx?.url ?? files}/rates.csv`;
}

/** Returns the folder with the job, `orders` and `out`. `verb` is `run` or `submit`. */
export async function expectDeltaUpdate({ args, env }: EngineCommand, verb = "run"): Promise<string> {
  const dir = tempFolder();
  writeFileSync(join(dir, "job.ts"), job);
  await python({ dir, creates: true });
  const rates = await servedRates();
  for (const from of ["2026-03-02", "2026-03-03"]) {
    const line = [
      verb,
      "job.ts",
      ...["--input", "orders=orders", "--input", `rates=${rates}`],
      "--out",
      "out",
      "--set",
      `from=${from}`,
      "--mode",
      "replace-partitions",
      ...args,
    ];
    const { exitCode, stderr } = await fanfold(line, { cwd: dir, ...(env && { env }) });
    expect(exitCode, stderr).toBe(0);
    expect(stderr).not.toContain("warning");
  }
  expect(await python({ dir })).toEqual([1, ["2026-03-02 24.0", "2026-03-03 21.0"]]);
  return dir;
}
