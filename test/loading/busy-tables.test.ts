/** Random merges into Delta and Iceberg tables, while another program appends, compacts and expires versions. That program reads the result. */
import { join } from "node:path";
import { delta, from, type Rows, type SaveOptions } from "fanfold";
import { iceberg } from "fanfold/iceberg";
import { describe, expect, it, onTestFailed } from "vitest";
import { hasPython } from "../../packages/formats/test/python.js";
import { python } from "../../packages/tables/test/delta-oracle.js";
import { tempFolder } from "../harness/fanfold-process.js";
import { canTestPyiceberg } from "../iceberg/oracles.js";
import { testCatalog } from "../iceberg/test-catalog.js";
import { seeds } from "../sweeps.js";
import { Draws } from "../tables/draws.js";
import { asked, drawTrial, type Row, tableOf } from "./merge-model.js";

const fields = { id: "int32", doc: "string", v: "int32", note: "string" } as const;
type Work = "append" | "compact" | "expire";

interface Lake {
  save(rows: Rows<object>, options: object, more: SaveOptions): Promise<unknown>;
  /** Runs in the other program. */
  work(work: Work, rows: readonly Row[]): Promise<unknown>;
  rows(): Promise<unknown>;
}

async function run(seed: number, open: (partitionBy: "doc"[]) => Lake): Promise<void> {
  const [draws, log] = [new Draws(seed), [] as unknown[]];
  onTestFailed(() => console.log(JSON.stringify(log)));
  const lake = open(draws.pick([[], ["doc"]]));
  const upkeep = { compact: draws.oneIn(2), ...(draws.oneIn(2) && { vacuum: "0s" }) };
  let model = tableOf(drawTrial(draws, false).stored);
  await lake.save(from([...model.values()]), {}, {});
  const otherWork = async (works: readonly Work[]): Promise<void> => {
    // The job's keys too, if the table lacks them, so that no key is there twice.
    const free = Array.from({ length: 30 }, (_, id) => id).filter((id) => !model.has(id));
    const [work, ids] = [draws.pick(works), draws.some(free, 1, 2)];
    const rows = ids.map((id) => ({ id, doc: `d${id % 4}`, v: 1, note: "appended" }));
    log.push(work, ids);
    await lake.work(work, rows);
    if (work === "append") model = tableOf([...model.values(), ...rows]);
  };
  for (let round = 0; round < 12; round += 1) {
    if (draws.oneIn(3)) await otherWork(["append", "compact", "expire"]);
    const [trial, combines, isOverlapped] = [drawTrial(draws, false), draws.oneIn(4), draws.oneIn(3)];
    const options = combines ? { upsert: "id", combine: { v: "sum", note: "max" } } : trial.options;
    log.push(options, trial.given);
    const rows = from([0])
      .mapAsync("overlap", async () => (isOverlapped ? otherWork(["append", "compact"]).then(() => 0) : 0))
      .flatMap(() => trial.given);
    await lake.save(
      rows,
      { ...options, ...upkeep },
      { mode: "append", name: "load", ...(combines && { once: `round ${round}` }), onWarning() {} },
    );
    const combined = trial.given.map(({ id, doc, v, note }) => ({
      id,
      doc,
      v: v + (model.get(id)?.v ?? 0),
      note: [note, model.get(id)?.note ?? ""].sort()[1]!,
    }));
    model = combines ? tableOf([...model.values(), ...combined]) : asked(model, trial);
    expect(await lake.rows(), `round ${round}`).toEqual(
      [...model.values()].sort((one, other) => one.id - other.id),
    );
  }
}

const arrow = `import pyarrow as pa
given = pa.Table.from_pylist(rows, pa.schema([pa.field(name, kind, False) for name, kind in dict(id=pa.int32(), doc=pa.string(), v=pa.int32(), note=pa.string()).items()]))
result = None
`;

it.skipIf(!hasPython(["deltalake", "pyarrow"], "Delta with deltalake")).each(seeds({ sample: 1, full: 30 }))(
  "a Delta table has the rows of the model: seed %i",
  (seed) => {
    const table = join(tempFolder(), "t");
    const code = {
      append: 'deltalake.write_deltalake(path, given, mode="append")',
      compact: "deltalake.DeltaTable(path).optimize.compact()",
      expire: "deltalake.DeltaTable(path).vacuum(0, dry_run=False, enforce_retention_duration=False)",
    };
    return run(seed, (partitionBy) => ({
      save: (rows, options, more) => rows.save(table, delta({ fields, partitionBy, ...options }), more),
      work: (work, rows) => python(table, `import deltalake\n${arrow}${code[work]}`, { rows }),
      rows: () => python(table, 'result = query(path, "SELECT id, doc, v, note FROM t ORDER BY id", None)'),
    }));
  },
);

describe.skipIf(!canTestPyiceberg())("an Iceberg table", () => {
  const oracles = testCatalog("a disk");
  const code = {
    append: "table.append(given)",
    // pyiceberg has no compaction, but this replaces all files too.
    compact: "table.overwrite(table.scan().to_arrow().cast(given.schema))",
    expire:
      "import datetime\ntable.maintenance.expire_snapshots().older_than(datetime.datetime.now(datetime.UTC)).commit()",
  };

  it.each(seeds({ sample: 1, full: 30 }))("has the rows of the model: seed %i", (seed) => {
    const table = `shop.t${seed}`;
    return run(seed, (partitionBy) => ({
      save: (rows, options, more) => rows.save(iceberg({ table, fields, partitionBy, ...options }), more),
      work: (work, rows) =>
        oracles.pyiceberg.python(`${arrow}table = catalog.load_table(name)\n${code[work]}`, {
          rows,
          name: table,
        }),
      rows: () => oracles.pyiceberg.rows(table),
    }));
  });
});
