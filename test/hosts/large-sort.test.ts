/** A sort that loses a worker and its leader. `FANFOLD_TEST_SORT_GB=25` makes it large; that needs about 1.6 times as much disk. */
import { execFileSync } from "node:child_process";
import { statSync, writeFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { afterEach, describe, expect, it } from "vitest";
import { closeNetworks, Fleet } from "./fleet.js";
import { areAllWanted, hostsProblem } from "./host-network.js";

afterEach(closeNetworks);

const gigabytes = Number(process.env["FANFOLD_TEST_SORT_GB"] ?? 0.5);
const rows = Math.round((gigabytes * 1e9) / 500);
/** The last stage of a small sort could end between two questions about it. */
const job = gigabytes < 10 ? "sort-events-held.ts" : "sort-events.ts";

/** Returns the first row of the last statement. */
function duckdb(sql: string): unknown[] {
  const program = `import duckdb, json, sys
db = duckdb.connect(config={"autoinstall_known_extensions": False, "memory_limit": "4GB"})
db.execute("SET enable_progress_bar = false")
print(json.dumps(db.execute(sys.argv[1]).fetchone(), default=str))`;
  const python = process.env["FANFOLD_PYTHON"] ?? "python3";
  return JSON.parse(execFileSync(python, ["-c", program, sql], { encoding: "utf8" }));
}

/** A log that is nearly in time order, apart from one row in ten, which can have any time. */
const events = `SELECT i AS id, (CASE WHEN i % 10 = 0 THEN hash(i) % ${rows} ELSE i + hash(i) % 1000 END // 3)::BIGINT AS "at",
  md5(i::VARCHAR) AS session, 'https://shop.example.com/products/' || hash(i, 1) % 50000 AS url,
  repeat(['the parcel was left at the door, ', 'please call before the delivery; ', 'it arrived late in a "torn" box. '][1 + i % 3], 4 + i % 17) AS note
  FROM range(${rows}) t(i)`;
const digest = (letters: string): string =>
  `count(*), sum(hash(id::BIGINT, "at"::BIGINT, session, url, note, ${letters}::BIGINT))::VARCHAR`;

describe.skipIf(hostsProblem !== undefined || !areAllWanted)("a sort on hosts of their own", () => {
  it("has DuckDB's rows, in order, after a worker and the leader were killed", {
    timeout: 600_000 + gigabytes * 120_000,
  }, async () => {
    const fleet = await Fleet.start({ coordinators: ["a", "b", "c"], workers: ["w1", "w2", "w3"], slots: 1 });
    const [input, out] = [join(fleet.dir, "events.csv"), join(fleet.dir, "sorted")];
    duckdb(`COPY (${events}) TO '${input}'`);
    const startMs = performance.now();
    const submitted = fleet.submit(job, input, out);
    const afterShare = async (stage: number, share: number): Promise<void> => {
      const { state } = await fleet.job(
        ({ stages }) => {
          const { done = 0, tasks = 1 } = stages.at(stage) ?? {};
          return done > 0 && done >= share * tasks;
        },
        undefined,
        200 * gigabytes,
      );
      expect(state).toBe("running");
    };
    await afterShare(-2, 0.4);
    fleet.process("w1").child.kill("SIGKILL");
    await afterShare(-1, 0.2);
    fleet.process(await fleet.leader()).child.kill("SIGKILL");
    writeFileSync(join(homedir(), "release"), "");
    const { exitCode, stdout, stderr } = await submitted.finished;
    expect(exitCode, stderr).toBe(0);
    const { stages } = JSON.parse(stdout) as { stages: { tasks: number; remadeOutputs: number }[] };
    const tasks = stages.map(({ tasks, remadeOutputs }) => `${tasks} (${remadeOutputs} remade)`).join(", ");
    console.log(
      `${statSync(input).size} bytes in ${Math.round((performance.now() - startMs) / 1_000)} s; tasks: ${tasks}`,
    );

    const files = `read_parquet('${out}/result/*.parquet', filename = true, file_row_number = true)`;
    expect(duckdb(`SELECT ${digest("letters")} FROM ${files}`)).toEqual(
      duckdb(`SELECT ${digest("length(note)")} FROM '${input}'`),
    );
    const inversions = `SELECT count(*) FILTER (before >= key) FROM (SELECT key, lag(key) OVER (ORDER BY file, file_row_number) AS before
      FROM (SELECT "at"::BIGINT * ${rows} + id::BIGINT AS key, regexp_extract(filename, '([^/]*)$', 1) AS file, file_row_number FROM ${files}))`;
    expect(duckdb(inversions)).toEqual([0]);
  });
});
