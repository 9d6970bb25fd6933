// Prints milliseconds: `warm NAME` the median time of a small chain, `tenfold NAME 1|10` the CPU time of a first run.
import { from, sum } from "fanfold";
import { sale, scaled, times } from "./rows.mjs";

const [kind, name, size] = process.argv.slice(2);
const [few, towns] = [times(100, sale), times(100, (id) => ({ id, town: `town ${id}` }))];
const grouped = (rows) => rows.groupBy("shop", { total: sum("cents") }).toArray();
const warm = {
  sort: () => from(few).orderBy("cents").toArray(),
  join: () => from(few).joinOn(from(towns), "id").toArray(),
  grouping: () => grouped(from(few)),
};
const tenfold = {
  rows: () =>
    from(times(scaled(100_000) * size, sale))
      .orderBy("cents")
      .toArray(),
  columns: () => from(`wide-${size}.csv`).orderBy("c1").save("out.csv", { force: true }),
  names: () => from(`names-${size}.jsonl`).save("out.jsonl", { force: true }),
  files: () => grouped(from(`small-${size}/*.csv`)),
  steps: () =>
    times(10 * size, (n) => ({ [`f${n}`]: (row) => row.cents + n }))
      .reduce((rows, fields) => rows.withFields(fields), from(times(scaled(50_000), sale)))
      .toArray(),
};

if (kind === "warm") {
  const taken = [];
  while (taken.length < 200) {
    const started = performance.now();
    await warm[name]();
    taken.push(performance.now() - started);
  }
  console.log(taken.slice(100).sort((a, b) => a - b)[50]);
} else {
  const before = process.cpuUsage();
  await tenfold[name]();
  const { user, system } = process.cpuUsage(before);
  console.log((user + system) / 1_000);
}
