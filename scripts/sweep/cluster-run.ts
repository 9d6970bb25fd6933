/** Runs a question as a minified job file that imports a package, on a simulated cluster that loses workers. */
import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { env } from "node:process";
import { noFaults, Simulation } from "@fanfold/simulation";
import { transform } from "esbuild";
import { namesIn, toolsCode } from "./source-text.js";

/** One item per page, a few, and the default. */
const pageSizes = ["1", "400", ""];

/** Returns the output files. @param source the job file without its imports */
export async function runOnCluster(source: string, seed: number, dir: string): Promise<string[]> {
  const [file, tools] = [join(dir, "job.mjs"), join(dir, "node_modules", "tools")];
  mkdirSync(tools, { recursive: true });
  writeFileSync(join(tools, "index.js"), `module.exports = ${toolsCode};`);
  const imports = `import { ${namesIn(source).filter((name) => name !== "tools")} } from "fanfold"; import tools from "tools";`;
  writeFileSync(file, (await transform(imports + source, { minify: seed % 2 === 0, format: "esm" })).code);
  const faults = { ...noFaults, killWorkers: true };
  const simulation = await Simulation.prepare(file, { faults, coordinators: 1, reducers: 2, tempDir: dir });
  // This fails unless the cluster's files equal those in `expectedDir`.
  const { failure } = await withPages(pageSizes[seed % pageSizes.length], () => simulation.run(seed));
  if (failure !== undefined) throw new Error(JSON.stringify(failure));
  return readdirSync(simulation.expectedDir, { recursive: true, encoding: "utf8" })
    .filter((name) => basename(name).startsWith("part-"))
    .sort()
    .map((name) => join(simulation.expectedDir, name));
}

async function withPages<T>(bytes: string | undefined, run: () => Promise<T>): Promise<T> {
  const before = env["FANFOLD_TEST_PAGE_BYTES"] ?? "";
  env["FANFOLD_TEST_PAGE_BYTES"] = before || bytes;
  try {
    return await run();
  } finally {
    env["FANFOLD_TEST_PAGE_BYTES"] = before;
  }
}
