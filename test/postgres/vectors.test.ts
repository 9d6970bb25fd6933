/** Vectors in both directions, on a server with pgvector. `psql` says what a column holds. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { optional, vector } from "fanfold";
import { postgres } from "fanfold/postgres";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { fanfold, tempFolder } from "../harness/fanfold-process.js";
import { PostgresServer, pgvectorPrograms, psql } from "./postgres-server.js";
import { rowsOf, write } from "./steps.js";

const programs = pgvectorPrograms();

describe.runIf(programs !== undefined)("pgvector", () => {
  let server: PostgresServer;
  const shown = (query: string): string[] => psql(server.url, query).stdout.split("\n").slice(0, -1);

  beforeAll(async () => {
    server = await PostgresServer.start({ fsync: "off" }, {}, programs);
    Object.assign(process.env, server.environment);
    // Hosted servers keep extensions in a schema of their own.
    await server.query(
      "CREATE SCHEMA ext; CREATE EXTENSION vector SCHEMA ext; CREATE DOMAIN pair AS ext.vector(2)",
    );
  });
  afterAll(() => server?.remove());

  it.each([
    ["ext.vector(2)", "[0.1,-2]", 0.1],
    ["ext.vector", "[0.1,-2]", 0.1],
    ["pair", "[0.1,-2]", 0.1],
    ["ext.halfvec(2)", "[0.099975586,-2]", 0.099975586],
    ["real[]", "{0.1,-2}", 0.1],
  ])("writes and reads a column of type %s", async (type, text, first) => {
    await server.query(`DROP TABLE IF EXISTS t; CREATE TABLE t (v ${type})`);
    const given = [Float32Array.of(0.1, -2), Float64Array.of(0.1, -2), [0.1, -2], text];
    await write(
      { table: "t" },
      [...given, null].map((v) => ({ v })),
    );
    expect(shown("TABLE t")).toEqual([...given.map(() => text), ""]);
    for (const v of [optional(vector(2)), "float32[]?"] as const)
      expect(await rowsOf(postgres({ table: "t", fields: { v } }))).toEqual([
        ...given.map(() => ({ v: Float32Array.of(first, -2) })),
        { v: undefined },
      ]);
    await expect(rowsOf(postgres({ table: "t", fields: { v: vector(3) } }))).rejects.toThrow(
      "the column v has the length 2, but is declared as vector(3)",
    );
  });

  it("writes typed arrays of integers as their numbers", async () => {
    await server.query("CREATE TABLE quantized (v ext.vector(2), list int[], bytes bytea)");
    const given = [Int8Array.of(-128, 7), Uint8Array.of(255, 0), Int32Array.of(70_000, -1)];
    await write(
      { table: "quantized" },
      given.map((v) => ({ v, list: v, bytes: Uint8Array.of(1) })),
    );
    expect(shown("TABLE quantized")).toEqual(given.map((v) => `[${v}]|{${v}}|\\x01`));
  });

  it("reads an undeclared vector as text, and writes arrays of vectors", async () => {
    await server.query("CREATE TABLE many (v ext.vector(2)[])");
    await write({ table: "many" }, [{ v: [[1, 2], Float32Array.of(3, 4)] }]);
    expect(await rowsOf(postgres({ query: "SELECT unnest(v) AS v FROM many" }))).toEqual([
      { v: "[1,2]" },
      { v: "[3,4]" },
    ]);
  });

  it("skips the vectors that the server would refuse as bad records", async () => {
    await server.query("CREATE TABLE kept (v ext.halfvec(2))");
    const cwd = tempFolder();
    writeFileSync(join(cwd, "in.txt"), "1 2\n1\n1 2 3\n1 NaN\n1 65520\n1e-60 65519\n");
    writeFileSync(
      join(cwd, "job.ts"),
      `import { definePipeline, textLines } from "fanfold";
      import { postgresSink } from "fanfold/postgres";
      export default definePipeline({ name: "vectors", inputs: { lines: textLines() }, plan: ({ lines }) => ({
        rows: lines.map((line) => ({ v: line.split(" ").map(Number) })).write(postgresSink({ table: "kept" })) }) });`,
    );
    const { exitCode, stderr } = await fanfold(
      ["run", "job.ts", "in.txt", "--out", "out", "--skip-bad-records", "4"],
      { cwd, env: server.environment },
    );
    expect(exitCode, stderr).toBe(0);
    expect(shown("TABLE kept")).toEqual(["[1,2]", "[0,65504]"]);
  });
});
