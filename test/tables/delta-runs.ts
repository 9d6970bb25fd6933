/** Runs a pipeline from one Delta table to another with the command, on any workers or engine. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { pythonAnswers } from "../../packages/storage/test/python.js";
import { fanfold, tempFolder } from "../cluster/fanfold-process.js";
import type { EngineCommand } from "../engines/engine-runs.js";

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

const job = `import { definePipeline, delta, sum } from "fanfold";
export default definePipeline({
  name: "revenue",
  inputs: { orders: delta({ fields: { day: "date", amount: "number" } }) },
  plan({ orders }, { params }) {
    const from = new Date(params.from as string);
    const totals = orders.filter((order) => order.day >= from).groupBy(["day"], { total: sum("amount") });
    return { revenue: totals.write(delta({ fields: { day: "date", total: "number" }, partitionBy: ["day"] })) };
  },
});`;

/** Returns the folder with the job, `orders` and `out`. `verb` is `run` or `submit`. */
export async function expectDeltaUpdate({ args, env }: EngineCommand, verb = "run"): Promise<string> {
  const dir = tempFolder();
  writeFileSync(join(dir, "job.ts"), job);
  await python({ dir, creates: true });
  for (const from of ["2026-03-02", "2026-03-03"]) {
    const line = [
      verb,
      "job.ts",
      "orders",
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
  expect(await python({ dir })).toEqual([1, ["2026-03-02 12.0", "2026-03-03 7.0"]]);
  return dir;
}
