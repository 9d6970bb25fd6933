/** Tables by the command itself: it loads the libraries of formats from files of their own. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runJob } from "fanfold";
import { expect, it } from "vitest";
import { fanfold, jobs, tempFolder } from "../harness/fanfold-process.js";

/** "day,shop,id\n2026-12-20,Ulm,1234567890123456789\n2026-12-21,Bern,2\n", as zstd and bzip2 have packed it. */
const packed = {
  zstd: "KLUv/QRYxQEA5AJkYXksc2hvcCxpZAoyMDI2LTEyLTIwLFVsbSwxMjM0NTY3ODkwMSxCZXJuLDIKAgBGbdAW5Qn9/LRC",
  bzip2:
    "QlpoOTFBWSZTWVTg+RcAABrfgAAQAAZ/4BAAAgAmZ9ggIABUYwAAAD1BKhNGE9AQyBWTusQh39Qcp61IbIPNEFsGmpImMKESpY3LahYIxwdASPC7kinChIKnB8i4",
};

it("go from packed CSV to Parquet in folders, and of those only what is asked for is read", async () => {
  const dir = tempFolder();
  const files = Object.entries(packed).map(([name, text]) => {
    const path = join(dir, `sales.${name}`);
    writeFileSync(path, Buffer.from(text, "base64"));
    return path;
  });
  const out = join(dir, "out");
  const written = await fanfold([
    "run",
    join(jobs, "sales-in-folders.ts"),
    ...files,
    "--out",
    out,
    "--quiet",
  ]);
  expect(written).toMatchObject({ exitCode: 0, stderr: "" });
  const manifest = JSON.parse(readFileSync(join(out, "_SUCCESS"), "utf8"));
  const names = manifest.files.map(({ name }: { readonly name: string }) => name).sort();
  expect(names).toEqual(
    ["20", "21"].flatMap((day) => [0, 1].map((task) => `sales/day=2026-12-${day}/part-0000${task}.parquet`)),
  );

  const job = join(jobs, "shops-of-a-day.ts");
  const explained = await fanfold(["explain", job, join(out, "sales")]);
  expect(explained.stdout).toContain("2 files");
  expect(explained.stdout).toContain("parquet partitioned by day, only day 2026-12-21");
  const run = await runJob(job, { inputs: join(out, "sales"), workers: 1 });
  const pairs = [];
  for await (const pair of run.output()) pairs.push(pair);
  run.close();
  expect(pairs).toEqual([
    ["2026-12-21 Bern", "2"],
    ["2026-12-21 Bern", "2"],
  ]);

  const refused = await fanfold(["run", job, join(out, "sales"), "--out", "-"]);
  expect(refused.stderr).toContain("2 Parquet files, which cannot be concatenated");
  const unnamed = await fanfold(["run", join(jobs, "sales-in-folders.ts"), ...files, "--out", "-"]);
  expect(unnamed.stderr).toContain("The job writes partition folders");
});
