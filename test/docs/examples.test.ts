/** Runs the commands in the README of each example. The examples' own tests check the answers in detail. */
import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, it, onTestFinished } from "vitest";
import { hasPostgres, PostgresServer } from "../postgres/postgres-server.js";
import { itEach } from "../tags.js";
import { GuideReader } from "./guide-reader.js";

const examples = fileURLToPath(new URL("../../examples", import.meta.url));

function outputOf(name: string, env: Record<string, string> = {}): Promise<string> {
  const guide = new GuideReader(`../../examples/${name}/README.md`, { env });
  const options = { recursive: true, filter: (path: string) => !path.endsWith("node_modules") };
  cpSync(join(examples, name), guide.dir, options);
  for (const other of ["word-count", "distributed-sort"])
    cpSync(join(examples, other), join(guide.dir, "..", other), options);
  mkdirSync(join(guide.dir, "../node_modules"));
  symlinkSync(join(examples, ".."), join(guide.dir, "../node_modules/fanfold"));
  return guide.follow();
}

it.each(readdirSync(examples).filter((name) => name !== "README.md"))("%s gives a command", (name) =>
  expect(readFileSync(join(examples, name, "README.md"), "utf8")).toMatch(/fanfold run |node \S+\.ts/),
);

itEach(
  [
    ["word-count", /^fanfold\t1$/m],
    ["inverted-index", /occurs.*README\.md/],
    ["distributed-sort", /^export default.*\nimport /m],
    ["log-analysis", /^\/,200,2,10240$.*"status":503/ms],
    ["secondary-sort", /^Oslo\t4\t09:00\t12:00$/m],
    ["graphs", /\tInfinity$/m],
    ["pipelines", /Grace/],
    ["web-pages", /^similar,10$/m],
    ["own-store", /^fanfold\t2$/m],
  ],
  (name) => name === "graphs" || name === "web-pages",
)("the commands of %s work", async (name, printed) => expect(await outputOf(name)).toMatch(printed));

it.runIf(hasPostgres)("the commands of the examples with a database work", { tags: "breadth" }, async () => {
  const server = await PostgresServer.start({ fsync: "off" });
  onTestFinished(() => server.remove());
  const env = { DATABASE_URL: server.url, LAKE: "lake" };
  expect(await outputOf("databases", env)).toMatch(/UK\W+2\W+350/);
  expect(await outputOf("sales-lake", env)).toContain("2026-03-01\tuk\t350\n");
});
