/** The release 0.4.0 and this version, each as the client of the other's cluster. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { freePort } from "../../scripts/free-ports.js";
import {
  FanfoldProcess,
  fanfold,
  outputLines,
  startCoordinator,
  startWorker,
  tempFolder,
  token,
} from "../harness/fanfold-process.js";
import { installRelease } from "../released/built-release.js";
import { isNarrow } from "../sweeps.js";

let home = "";
const old = (): { readonly cwd: string; readonly command: string } => ({
  cwd: home,
  command: join(home, "node_modules/.bin/fanfold"),
});

const job = `import { count, csv, definePipeline } from "fanfold";
  export default definePipeline({ name: "shops",
    inputs: { sales: csv({ fields: { shop: "string" } }), shops: csv({ fields: { shop: "string", city: "string" } }) },
    plan: ({ sales, shops }) => ({ cities: sales.joinOn(shops, "shop").groupBy("city", { n: count() }).orderBy("city") }) });`;
const program = `import { submitJob } from "fanfold";
  const [, , url, token] = process.argv;
  const run = await submitJob("job.ts", { coordinators: [url], token, inputs: { sales: "sales.csv", shops: "shops.csv" } });
  let events = 0;
  for await (const _ of run.events()) events += 1;
  const rows = [];
  for await (const row of run.output("cities")) rows.push(row);
  console.log(JSON.stringify({ rows, isFollowed: events > 0 }));
  run.close();`;
const rows = [
  { city: "Bonn", n: 1 },
  { city: "Ulm", n: 2 },
];
const submit = ["submit", "job.ts", "--input", "sales=sales.csv", "--input", "shops=shops.csv"];

describe.skipIf(isNarrow)("the release 0.4.0", () => {
  beforeAll(() => {
    home = mkdtempSync(join(tmpdir(), "fanfold-released-"));
    installRelease("0.4.0", home);
    const files = {
      "job.ts": job,
      "program.mjs": program,
      "sales.csv": "shop\na\nb\na\n",
      "shops.csv": "shop,city\na,Ulm\nb,Bonn\n",
    };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(home, name), text);
  }, 900_000);

  afterAll(() => rmSync(home, { recursive: true, force: true }));

  it("submits, follows and reads jobs on this version's cluster, beside jobs with later features", async () => {
    const dir = tempFolder();
    const { url } = await startCoordinator(join(dir, "c"));
    const at = ["--coordinators", url];
    const timed = ["--out", join(dir, "late"), "--force", "--deadline", "1s", "--cron", "0 0 1 1 *"];
    writeFileSync(join(dir, "new.ts"), job);
    await fanfold([...submit.with(1, join(dir, "new.ts")), ...timed, ...at], { cwd: home });
    const late = (await fanfold(["schedules", "run", "shops", ...at])).stdout.trim();
    const waited = await fanfold(["wait", late, "--json", ...at], old());
    expect(JSON.parse(waited.stdout)).toMatchObject([
      { error: { code: "JOB_FAILED", message: expect.stringMatching(/^DEADLINE_EXCEEDED/) } },
    ]);
    expect((await fanfold(["retry", late, ...at], old())).stderr).toContain("Upgrade the client");

    await startWorker("w1", url, join(dir, "w1"), ["--slots", "1"]);
    const submitted = await fanfold([...submit, "--out", join(dir, "out"), "--json", ...at], old());
    expect(submitted.exitCode, submitted.stderr).toBe(0);
    expect(outputLines(join(dir, "out/cities")).map((line) => JSON.parse(line))).toEqual(rows);
    const read = await fanfold([url, token], { cwd: home, command: "program.mjs" });
    expect(read.stdout, read.stderr).toBe(`${JSON.stringify({ rows, isFollowed: true })}\n`);
    const { id } = JSON.parse(submitted.stdout) as { id: string };
    const saved = (name: string): string[] => ["--out", join(dir, name)];
    for (const args of [
      ["jobs"],
      ["status", late],
      ["why", id],
      ["logs", id],
      ["events"],
      ["cluster"],
      ["cluster", "check", dir],
      ["snapshot", ...saved("snapshot")],
      ["report", id, ...saved("report")],
    ]) {
      const { exitCode, stderr } = await fanfold([...args, ...at], old());
      expect(exitCode, `${args.join(" ")}: ${stderr}`).toBe(0);
    }
  });

  it("as a cluster is followed by this version's client, which names what it lacks", async () => {
    const dir = tempFolder();
    const address = `127.0.0.1:${await freePort()}`;
    const at = ["--coordinators", address];
    await new FanfoldProcess(["coordinator", "--listen", address, "--data-dir", dir], old()).printed(
      /"leading"/,
    );
    const id = (
      await fanfold([...submit, "--out", join(dir, "out"), "--detach", ...at], old())
    ).stdout.trim();
    expect((await fanfold(["cancel", id, ...at])).exitCode).toBe(0);
    expect(JSON.parse((await fanfold(["status", id, "--json", ...at])).stdout).state).toBe("cancelled");
    expect((await fanfold(["schedules", ...at])).stderr).toContain(
      "Fanfold 0.4.0, which does not support schedules",
    );
  });
});
