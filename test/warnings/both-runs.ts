/** Runs the same steps on given rows as a script, and as the tasks of a job. */
import * as fanfold from "../../packages/fanfold/dist/index.js";
import { runTasks } from "../../packages/fanfold/src/laws/arranged-run.js";
import { savedRows } from "./saved-rows.js";

// biome-ignore lint/suspicious/noExplicitAny: the steps are combined freely, which no one type of rows describes
type Any = any;
export type Plan = (rows: Any, others: Any) => Any;

export async function inScript(plan: Plan, rows: readonly object[], others: readonly object[] = []) {
  return await savedRows(plan(fanfold.from(rows), fanfold.from(others)));
}

export async function inJob(plan: Plan, rows: readonly object[], others: readonly object[] = []) {
  const inputs = { rows: fanfold.jsonLines(), others: fanfold.jsonLines() };
  const job = fanfold.definePipeline({
    name: "order",
    inputs,
    plan: (given) => ({ out: plan(given.rows, given.others) }),
  });
  const records = [rows, others].flatMap((some, source) => some.map((record) => ({ record, source })));
  const [out, codes]: [Any[], string[]] = [[], []];
  await runTasks(
    { job, records, params: {} },
    { splits: 3, reducers: 3, orderSeed: undefined, attempt: 1, combiner: "on" },
    {
      addPair() {},
      addNamed: (_name, row) => void out.push(row),
      addWarning: ({ code }) => void codes.push(code),
    },
  );
  return { rows: out, codes: [...new Set(codes)] };
}
