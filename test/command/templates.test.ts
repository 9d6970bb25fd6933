/** The projects of `fanfold init --template`, run with the commands that it prints. */
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, it, onTestFinished } from "vitest";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import { fanfold, tempFolder } from "../harness/fanfold-process.js";

const query = pythonAnswers<string, unknown[][]>(`
import duckdb
def answer(sql): return duckdb.sql(sql).fetchall()`);

async function project(template: string) {
  const cwd = tempFolder();
  const init = await fanfold(["init", "my project", "--template", template], { cwd });
  expect(init).toMatchObject({ exitCode: 0, stderr: "" });
  const shell = (line: string) => execFileSync("sh", ["-c", line], { cwd, encoding: "utf8" });
  const [, run = "", cat = ""] = /fanfold (run .*)\n {2}(cat .*)/.exec(init.stdout) ?? [];
  expect(run).toContain(" --out ");
  const args = shell(`printf '%s\\n' ${run}`).trimEnd().split("\n");
  return {
    dir: join(cwd, "my project"),
    async run(...more: string[]) {
      const { exitCode, stdout, stderr } = await fanfold(
        [...args, "--workers", "1", "--json", "--quiet", ...more],
        { cwd },
      );
      expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: "" });
      expect(JSON.parse(stdout).warnings).toEqual([]);
    },
    printed: () => shell(cat),
  };
}

it.skipIf(!hasPython(["duckdb"], "the templates for tables")).each(["tables", "chain"])(
  "%s gives DuckDB's answer",
  async (name) => {
    const { dir, run, printed } = await project(name);
    await run();
    const expected = await query(`
    SELECT country, count(*), count(DISTINCT customer), sum(quantity * price) AS revenue
    FROM '${dir}/data/orders.csv' JOIN '${dir}/data/customers.csv' c ON customer = c.id
    WHERE status = 'paid' GROUP BY country ORDER BY revenue DESC, country LIMIT 10`);
    expect(expected).toHaveLength(4);
    expect(printed()).toBe(`country,orders,customers,revenue\n${expected.join("\n")}\n`);
  },
);

it("api-calls labels its reviews with the mock, or with a given service, which it calls once per row", async () => {
  const { run, printed } = await project("api-calls");
  const labels = () =>
    printed()
      .trimEnd()
      .split("\n")
      .map((line) => JSON.parse(line))
      .map(({ id, label }) => `${id} ${label}`)
      .join();
  await run();
  expect(labels()).toBe(
    "1 positive,2 negative,3 neutral,4 positive,5 negative,6 positive,7 negative,8 neutral",
  );

  let calls = 0;
  const server = createServer(async (request, response) => {
    calls += 1;
    response.end(JSON.stringify({ label: (await text(request)).split(" ")[0] }));
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  const own = ["--force", "--set", `url=http://127.0.0.1:${(server.address() as AddressInfo).port}/`];
  await run(...own);
  await run(...own);
  expect(labels()).toBe("1 Great,2 The,3 It,4 I,5 Slow,6 Good,7 The,8 Delivered");
  expect(calls).toBe(8);
});

it("writes nothing for an unknown template, or over a file of the user", async () => {
  const cwd = tempFolder();
  writeFileSync(join(cwd, "sales.ts"), "mine");
  const unknown = await fanfold(["init", "--template", "../tables"], { cwd });
  expect(unknown).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining("word-count, tables, api-calls"),
  });
  const taken = await fanfold(["init", "--template", "tables"], { cwd });
  expect(taken).toMatchObject({ exitCode: 2, stderr: expect.stringContaining("already has sales.ts") });
  expect(readdirSync(cwd)).toEqual(["sales.ts"]);
  expect(readFileSync(join(cwd, "sales.ts"), "utf8")).toBe("mine");
});
