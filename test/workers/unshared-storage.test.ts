/** A client whose folder the worker cannot see: the worker has an empty file system mounted over it. */
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type AnyPipeline, submitJob } from "fanfold";
import { expect, it } from "vitest";
import { FanfoldProcess, fanfold, startCoordinator, tempFolder, token } from "../harness/fanfold-process.js";
import { notTested } from "../oracles.js";

const canMount = spawnSync("unshare", ["-rm", "true"]).status === 0;
if (!canMount) notTested("a cluster without the client's files, since unshare -rm is not allowed here");

const job = `
import { definePipeline, csv, textLines } from "fanfold";
import { shout } from "loud";
export default definePipeline({
  name: "laptop",
  inputs: { words: csv() },
  plan: ({ words }) => ({
    loud: words.withPath().mapAsync("shout", ([path, { word }]) => path + " " + shout(word)).write(textLines()),
  }),
});`;

function install(dir: string, version: string): void {
  const folder = join(dir, "node_modules", "loud");
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, "package.json"), JSON.stringify({ name: "loud", version, type: "module" }));
  writeFileSync(
    join(folder, "index.js"),
    `export const shout = (word) => word.toUpperCase() + " ${version}";`,
  );
}

it.runIf(canMount)(
  "sends small inputs, and a package unless the worker has a compatible one, and brings results back",
  async () => {
    const dir = tempFolder();
    const [laptop, server] = [join(dir, "laptop"), join(dir, "server")];
    install(laptop, "2.1.0");
    install(server, "1.9.0");
    writeFileSync(join(laptop, "job.ts"), job);
    writeFileSync(join(laptop, "a.csv"), "word\ntea\nmilk\n");
    writeFileSync(join(laptop, "b.csv"), "word\nsugar\n");
    writeFileSync(join(laptop, "large.txt"), `word\n${"a\n".repeat(4_500_000)}`);
    const { url } = await startCoordinator(join(dir, "c"));
    const through = ["unshare", "-rm", "sh", "-c", 'mount -t tmpfs tmpfs "$0" && exec "$@"', laptop];
    const args = ["worker", "--slots", "1", "--coordinators", url, "--data-dir", join(dir, "w")];
    await new FanfoldProcess(args, { cwd: server, through }).printed(/worker is up/);
    const submit = (input: string, out: string) =>
      fanfold(["submit", "job.ts", input, "--out", out, "--external", "loud", "--coordinators", url], {
        cwd: laptop,
      });
    const options = { coordinators: [url], token, external: "loud", inputs: join(laptop, "*.csv") };
    const submitted = (more: object = {}) =>
      submitJob<AnyPipeline>(join(laptop, "job.ts"), { ...options, ...more });

    const rowsWith = (version: string) =>
      ["a.csv TEA", "a.csv MILK", "b.csv SUGAR"].map((row) => `${laptop}/${row} ${version}`);
    expect((await submit("*.csv", "-")).stdout).toBe(`${rowsWith("2.1.0").join("\n")}\n`);

    install(server, "2.3.0");
    const rows = rowsWith("2.3.0");
    const printed = await submit("*.csv", "-");
    expect(printed.stdout, printed.stderr).toBe(`${rows.join("\n")}\n`);
    expect(readdirSync(join(dir, "w", "held"))).toEqual([]);

    const run = await submitted({ out: join(laptop, "out"), collectRecords: true });
    const read: unknown[] = [];
    for await (const row of run.output("loud")) read.push(row);
    expect(read).toEqual(rows);
    expect((await run.result()).warnings.join()).toContain("this machine cannot access it");

    expect((await submit("a.csv", "out")).stderr).toMatch(
      /STORAGE_MISMATCH.*do not share .*out with this machine/,
    );
    expect((await submit("large.txt", "-")).stderr).toMatch(/this input has 8.6 MiB in 1 file. Put it on S3/);
    expect(existsSync(join(laptop, "out"))).toBe(false);
  },
);
