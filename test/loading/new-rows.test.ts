/** `newRows()` of a Delta table that `deltalake` changes, and of custom sources. */
import { appendFileSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { defineSource, explainJob, from, jsonLines, newRows, saveAll } from "fanfold";
import { describe, expect, it } from "vitest";
import { hasPython } from "../../packages/formats/test/python.js";
import { logPath, python } from "../../packages/tables/test/delta-oracle.js";
import { seeds } from "../sweeps.js";
import { Draws } from "../tables/draws.js";
import { rowsOf } from "./lake.js";
import { expectFailure, Project, warningsOf } from "./project.js";

const fields = '{ id: "bigint", part: "string" }';
const copy = `t: rows.write(delta({ fields: ${fields} }))`;
const idsIn = (table: string) => rowsOf(table, "SELECT id, part FROM t");

describe.skipIf(!hasPython(["deltalake", "pyarrow"], "newRows(delta())"))("newRows(delta())", () => {
  let ids = 0;
  const append = (table: string, count = 3, more = "mode='append'") =>
    python(
      table,
      `write_deltalake(path, pa.table({'id': ids, 'part': ['ab'[n % 2] for n in ids]}), partition_by=['part'], ${more})`,
      {
        ids: Array.from({ length: count }, () => ++ids),
      },
    );
  const following = (options = "") =>
    new Project().define(`newRows(delta({ fields: ${fields} })${options})`, copy);

  it.each(seeds({ sample: 1, full: 5 }))(
    "follows appends, compactions and checkpoints, with seed %i",
    async (seed) => {
      const [project, draws] = [following(), new Draws(seed)];
      await append(project.input);
      await python(project.input, "DeltaTable(path).delete(f'id = {id}')", { id: ids });
      for (let round = 0; round < 8; round += 1) {
        const before = ids;
        for (let step = draws.below(5); step > 0; step -= 1)
          await (draws.below(2) === 0
            ? append(project.input, 1 + draws.below(5))
            : python(
                project.input,
                `DeltaTable(path).${["optimize.compact()", "create_checkpoint()"][draws.below(2)]}`,
              ));
        // A new output gets the table as it was at the others' version, and then the rest.
        if (round === 6)
          project.define(
            `newRows(delta({ fields: ${fields} }))`,
            `${copy}, u: rows.write(delta({ fields: ${fields} }))`,
          );
        const { newRows: counts } = await project.run();
        if (round > 0) expect(counts).toEqual({ found: ids - before, waiting: 0 });
        expect(await idsIn(project.table)).toEqual(await idsIn(project.input));
      }
      expect(await idsIn(join(project.out, "u"))).toEqual(await idsIn(project.input));
    },
  );

  it.each([
    ["DELETE", "DeltaTable(path).delete('part = \\'a\\'')"],
    ["UPDATE", "DeltaTable(path).update({'id': '-id'})"],
    ["WRITE", "write_deltalake(path, pa.table({'id': [-1], 'part': ['a']}), mode='overwrite')"],
  ])("refuses %s, and leaves it out with skipChanges", async (operation, code) => {
    const project = following();
    await append(project.input);
    await project.run();
    await append(project.input);
    await python(project.input, code);
    await append(project.input);
    await expectFailure(
      project.run(),
      "INPUT_CHANGED",
      new RegExp(`version 2 \\(${operation}\\).*skipChanges: true`),
    );
    project.define(`newRows(delta({ fields: ${fields} }), { skipChanges: true })`, copy);
    expect(warningsOf(await project.run())).toMatch(/are left out: 2\./);
    expect(await rowsOf(project.table, "SELECT count(*), min(id), max(id) FROM t")).toEqual([
      `9 ${ids - 8} ${ids}`,
    ]);
  });

  it("keeps its position when the table moves, and notices a lost log and another table", async () => {
    const project = following();
    const [moved, inputs] = [`${project.input}-moved`, [`${project.input}-moved`]];
    await append(project.input);
    await project.run();
    renameSync(project.input, moved);
    await append(moved);
    await project.run({ inputs });
    expect(await idsIn(project.table)).toEqual(await idsIn(moved));
    await append(moved);
    await append(moved);
    await python(moved, "DeltaTable(path).create_checkpoint()");
    for (const version of [0, 1, 2]) rmSync(logPath(moved, version));
    await expectFailure(project.run({ inputs }), "INPUT_CHANGED", /no longer has version 2 in its log/);
    for (const _ of [0, 1, 2]) await append(project.input);
    await expectFailure(project.run(), "INPUT_CHANGED", /deleted and made anew/);
    renameSync(project.input, `${moved}-too`);
    renameSync(moved, project.input);
    rmSync(moved, { force: true, recursive: true });
    renameSync(`${moved}-too`, moved);
    await expectFailure(project.run({ inputs }), "INPUT_CHANGED", /deleted and made anew/);
  });
});

describe("newRows() of a custom source", () => {
  /** The lines of a file that only grows. */
  const lines = (
    name: string,
    path: string,
    more = "",
  ) => `import { readFileSync as read${name} } from "node:fs";
    const ${name}Lines = () => read${name}(${JSON.stringify(path)}, "utf8").split("\\n").slice(0, -1);
    const ${name} = defineSource({
      name: "${name}",
      position: ({ since }) => BigInt(Math.min(${name}Lines().length, Number(since ?? 0) + 4)),
      splits: ({ since = 0n, until }) => Array.from({ length: Number(until - since) }, (_, n) => Number(since) + n),
      read: (line) => [${name}Lines()[line]],
      ${more}
    });`;

  it("loads beside new files, and keeps the position of an input that is away", async () => {
    const project = new Project();
    const log = join(project.dir, "log");
    writeFileSync(log, "");
    const both = () =>
      project.save(`${lines("log", log, "waiting: ({ since }) => logLines().length - Number(since ?? 0),")}
        export default definePipeline({ name: "load", inputs: { rows: newFiles(jsonLines()), log: newRows(log) }, plan: ({ rows, log }) => ({ all: rows.union(log) }) });`);
    const run = () => project.run({ inputs: { rows: [project.input] } });
    project.put("1.jsonl", ['"f1"']);
    await project.define("newFiles(jsonLines())", "all: rows").run();
    appendFileSync(log, "a\nb\nc\nd\ne\n");
    both();
    expect(await run()).toMatchObject({ newFiles: { loaded: 0 }, newRows: { found: 5, waiting: 1 } });
    project.put("2.jsonl", ['"f2"']);
    expect((await project.define("newFiles(jsonLines())", "all: rows").run()).newRows).toBeUndefined();
    both();
    const { inputs } = await explainJob(project.module, {
      inputs: { rows: [project.input] },
      out: project.out,
    });
    expect(inputs?.map(({ splits }) => splits)).toEqual([0, 1]);
    expect(await run()).toMatchObject({ newRows: { found: 1, waiting: 0 } });
    const lists = readdirSync(join(project.out, "_loads"));
    expect(await run()).toMatchObject({ newRows: { found: 0, waiting: 0 } });
    expect(readdirSync(join(project.out, "_loads"))).toEqual(lists);
    expect(project.lines("all").join("").replaceAll('"', "")).toBe("abcdef1f2");
  });

  it("refuses two inputs with one name, and what has no position", async () => {
    const project = new Project();
    const log = project.put("log", ["a"]);
    project.save(`${lines("log", log)}
      export default definePipeline({ name: "load", inputs: { a: newRows(log), b: newRows(log) }, plan: ({ a, b }) => ({ a, b }) });`);
    await expectFailure(project.run({ inputs: [] }), "USAGE", /Two inputs of newRows\(\) read log/);
    expect(() => newRows(jsonLines())).toThrow(/use newFiles/);
    expect(() => newRows(defineSource({ name: "plain", splits: () => [], read: () => [] }))).toThrow(
      /has a position/,
    );
  });

  it("refuses a position that goes back", async () => {
    const [{ out }, positions] = [new Project(), [5n, 2n]];
    const source = defineSource({
      name: "lagging",
      position: () => positions.shift(),
      splits: () => [1],
      read: () => [1],
    });
    const save = () => saveAll(out, { all: from(newRows(source)) }, { mode: "append" });
    await save();
    await expectFailure(save(), "INPUT_CHANGED", /gone back from 5n? to 2/);
  });

  it("follows a source in a loop of a script, and repeats a failed interval", async () => {
    const project = new Project();
    const [numbers, asked]: [number[], unknown[]] = [[], []];
    let isBroken = false;
    const source = defineSource({
      name: "numbers",
      position: () => (numbers.length === 0 ? undefined : { count: numbers.length }),
      splits({ since, until }) {
        asked.push([since?.count, until.count]);
        return [[since?.count ?? 0, until.count]];
      },
      read: ([first, end]) => (isBroken ? JSON.parse("") : numbers.slice(first, end)),
    });
    const save = () => saveAll(project.out, { all: from(newRows(source)) }, { mode: "append" });
    expect(await save()).toMatchObject({ rows: 0, newRows: { found: 0, waiting: null } });
    numbers.push(1, 2);
    expect(await save()).toMatchObject({ rows: 2, newRows: { found: null, waiting: null } });
    numbers.push(3);
    isBroken = true;
    await expectFailure(save(), "USER_CODE_FAILED", /read of the source numbers/);
    numbers.push(4);
    isBroken = false;
    await save();
    await save();
    expect([project.lines("all"), asked]).toEqual([
      ["1", "2", "3", "4"],
      [
        [undefined, 2],
        [2, 3],
        [2, 4],
      ],
    ]);
    numbers.push(5, 6);
    const limited = { all: from(newRows(source)).filter(Boolean).limit(1) };
    await expectFailure(saveAll(project.out, limited, { mode: "append" }), "JOB_INVALID", "count as loaded");
    await save();
    expect(project.lines("all")).toEqual(numbers.map(String));
    expect(await from(source).toArray()).toEqual(numbers);
    await expectFailure(from(newRows(source)).toArray(), "USAGE", /newRows\(\) keeps its lists/);
  });
});
