/** Measures `examples/web-pages`, and datatrove on the same archives. Both must keep the same number of pages. */
import { strictEqual } from "node:assert";
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { flagsOf, whole } from "@fanfold/scripts/command-line";

const flags = flagsOf(
  'pnpm bench curate [--pages 100000] [--python PATH]; that Python needs datatrove, orjson, regex, tokenizers, "xxhash<4" and zstandard',
  { pages: "100000", python: "" },
);
const root = fileURLToPath(new URL("../../..", import.meta.url));
const archives = 8;
/** The generator repeats its flaws every 20 pages, of which 16 are sound. */
const pages = Math.ceil(whole("--pages", flags.pages) / (20 * archives)) * 20 * archives;
const workers = String(availableParallelism());
const dir = mkdtempSync(join(tmpdir(), "fanfold-curate-"));

function run(program: string, ...args: string[]): string {
  return execFileSync(program, args, { cwd: dir, encoding: "utf8", maxBuffer: 2 ** 28, stdio: "pipe" });
}

function measure(name: string, kept: string, program: string, ...args: string[]): void {
  const startedMs = performance.now();
  run(program, ...args);
  const seconds = (performance.now() - startedMs) / 1_000;
  strictEqual(Number(run("sh", "-c", `zstd -dc ${kept} | wc -l`)), (pages / 20) * 16);
  console.log(`| ${name} | ${seconds.toFixed(1)} |`);
}

try {
  run(process.execPath, join(root, "examples/web-pages/make-pages.mjs"), "site", String(pages));
  mkdirSync(join(dir, "in"));
  const each = pages / archives;
  for (let archive = 0; archive < archives; archive++) {
    const names = Array.from(
      { length: each },
      (_, n) => `${String(archive * each + n).padStart(6, "0")}.html\n`,
    );
    writeFileSync(join(dir, "names"), names.join(""));
    run("tar", "-czf", `in/${archive}.tar.gz`, "-C", "site", "-T", "names");
  }
  console.log(
    `${pages} pages in ${archives} archives, ${workers} workers.\n\n| program | seconds |\n|---|---|`,
  );
  const job = [join(root, "packages/cli/bin/fanfold.js"), "run", join(root, "examples/web-pages/curate.ts")];
  measure(
    "Fanfold",
    "a/train/* a/test/*",
    process.execPath,
    ...job,
    "in",
    "--out",
    "a",
    "--workers",
    workers,
  );
  const peer = join(root, "bench/speed/peers/datatrove_curate.py");
  if (flags.python !== "") measure("datatrove", "b/train/*", flags.python, peer, "in", "b", workers);
} finally {
  rmSync(dir, { recursive: true, force: true });
}
