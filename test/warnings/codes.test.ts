/** Each code is given for its cause, decides whether a run may publish, and can be ignored. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterAll, describe, expect, it, onTestFinished, vi } from "vitest";
import * as fanfold from "../../packages/fanfold/dist/index.js";
import { adviceCodes, doubtCodes, isDoubt } from "../../packages/job/src/index.js";
import { tempFolder } from "../harness/fanfold-process.js";
import { filesBelow } from "../harness/files-below.js";
import { itEach } from "../tags.js";
import { type Cause, causes, remedied } from "./causes.js";

interface Outcome {
  readonly warnings?: readonly string[];
  readonly warningCodes?: readonly string[];
}
type Run = (chain: string, dir: string, options: { out: string }, top?: string) => Promise<Outcome>;

const clusters = new Map<string | undefined, Promise<fanfold.LocalCluster>>();
afterAll(async () => {
  for (const cluster of clusters.values()) await (await cluster).close();
});

const names = Object.keys(fanfold);
const runs: Record<"script" | "job", Run> = {
  async script(chain, _dir, { out, ...options }) {
    const result = new Function(...names, `return ${chain}`)(...Object.values(fanfold));
    return await fanfold.saveAll(out, { result }, { ...options, onWarning() {} });
  },
  async job(chain, dir, options, top = "") {
    const used = names.filter((name) => new RegExp(`(?<![.\\w])${name}\\(`).test(chain));
    writeFileSync(
      join(dir, "job.mjs"),
      `import { ${used} } from "fanfold"; ${top}\nexport default ${chain};`,
    );
    // The processes of a cluster keep the time zone of their start.
    const zone = process.env["TZ"];
    clusters.set(zone, clusters.get(zone) ?? fanfold.LocalCluster.start({ workers: 1 }));
    const cluster = await clusters.get(zone)!;
    const run = await fanfold.runJob(join(dir, "job.mjs"), { ...options, cluster });
    return await run.result().finally(() => run.close());
  },
};

const sorted = (rows: readonly unknown[]) => rows.map((row) => JSON.stringify(row)).sort();

/** Sets up a folder, and returns a function that runs a chain there. */
async function prepared(
  { files = {}, later = {}, earlier, earlierOut = "out", options, top, zone }: Cause,
  run: Run,
) {
  const dir = tempFolder();
  const out = join(dir, "out");
  const write = (all: object): void => {
    for (const [name, content] of Object.entries(all)) {
      mkdirSync(dirname(join(dir, "in", name)), { recursive: true });
      writeFileSync(join(dir, "in", name), content);
    }
  };
  const start = (chain: string, more: object = {}) =>
    run(chain.replaceAll("$/", `${dir}/in/`), dir, { out, ...options, ...more }, top);
  if (zone !== undefined) vi.stubEnv("TZ", zone);
  onTestFinished(() => void vi.unstubAllEnvs());
  write(files);
  if (earlier !== undefined) await start(earlier, { out: join(dir, earlierOut) });
  write(later);
  const published = () =>
    existsSync(out) && [
      readFileSync(join(out, "_SUCCESS"), "utf8"),
      filesBelow(out).filter((name) => !name.startsWith("_")),
    ];
  const rows = async (chain: string) => {
    const reader = /write\((?:csv|parquet)/.test(chain) ? fanfold.guess() : fanfold.jsonLines();
    return sorted(await fanfold.from<unknown>(join(out, "result"), reader as never).toArray());
  };
  return { start, published, rows };
}

describe.each(["script", "job"] as const)("in a %s,", (place) => {
  const own = Object.entries(causes).filter(([, { only = place }]) => only === place);
  const isBreadth = (code: string): boolean =>
    place === "job" && !["OUTER_STATE", "STEP_UNUSED", "NOT_DETERMINISTIC"].includes(code);

  itEach(own, isBreadth)("%s is given for its cause, and not after the remedy", async (code, cause) => {
    const { start } = await prepared(cause, runs[place]);
    const { warnings = [], warningCodes } = await start(cause.chain, { failOnWarnings: false });
    expect(warningCodes, warnings.join("\n")).toContain(code);
    expect(warningCodes).toHaveLength(warnings.length);
    if (cause.fixed === undefined) return expect(adviceCodes).toContain(code);
    const again = await prepared(cause, runs[place]);
    expect((await again.start(cause.fixed)).warnings ?? []).toEqual([]);
    if (isDoubt(code)) expect(await again.rows(cause.fixed)).toEqual(sorted(remedied[code as never]));
  });

  itEach(own, isBreadth)(
    "%s stops the publication only if it is a stop that is not ignored",
    async (code, cause) => {
      const { start, published } = await prepared(cause, runs[place]);
      if (!isDoubt(code)) return expect((await start(cause.chain)).warningCodes).toContain(code);
      const before = published();
      await expect(start(cause.chain)).rejects.toMatchObject({
        code: "DOUBTFUL_RESULT",
        message: expect.stringContaining(code),
      });
      expect(published()).toEqual(before);
      const { warningCodes } = await start(cause.chain, { ignoreWarnings: [code] });
      expect(warningCodes ?? []).not.toContain(code);
      expect(published()).not.toEqual(before);
    },
  );
});

it("has a test for each code", () => {
  const others = [
    "policy.test.ts",
    "../postgres/values.test.ts",
    "../../packages/tables/test/table-update.test.ts",
  ]
    .map((name) => readFileSync(join(import.meta.dirname, name), "utf8"))
    .join("\n");
  const all = [...doubtCodes, ...adviceCodes];
  expect(all.filter((code) => !(code in causes) && !others.includes(code))).toEqual([]);
});

it("the manual lists each code under its kind", () => {
  const page = readFileSync(join(import.meta.dirname, "../../docs/warnings.md"), "utf8");
  const lists = page.split(/^## (?:Stops|Advice)$/m).slice(1);
  expect(lists.map((text) => text.match(/(?<=^\| `)[A-Z_]+/gm))).toEqual([doubtCodes, adviceCodes]);
});
