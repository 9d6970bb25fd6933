/** Measures `from()` in the calling process against a plain script and against the same chain as a job. Their answers must be equal. */
import { deepStrictEqual, strictEqual } from "node:assert";
import { spawnSync } from "node:child_process";
import { appendFileSync, cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { flagsOf, whole } from "@fanfold/scripts/command-line";

const flags = flagsOf(
  "pnpm bench library [--megabytes 1000] [--memory 64] [--only guesses|async|pipe|sizes]; the memory of the sorts is in MiB",
  { megabytes: "1000", memory: "64", only: "" },
);
const [megabytes, memory] = [whole("--megabytes", flags.megabytes), whole("--memory", flags.memory)];
const root = fileURLToPath(new URL("../../..", import.meta.url));
const dir = mkdtempSync(join(tmpdir(), "fanfold-library-"));

/** Each row has 100 bytes. */
function writeSales(name: string, rows: number): void {
  let state = 1;
  const below = (limit: number): number => {
    state = (state * 48_271) % 2_147_483_647;
    return state % limit;
  };
  const rowOf = (id: number): string =>
    `${`${id},2026-03-${10 + below(20)},${below(1_000)},user ${below(100_000)},${below(10_000)},order ${below(1e9).toString(36)}`.padEnd(99, " and more")}\n`;
  writeFileSync(join(dir, name), "id,day,shop,user,cents,note\n");
  for (let first = 0; first < rows; first += 10_000)
    appendFileSync(
      join(dir, name),
      Array.from({ length: Math.min(10_000, rows - first) }, (_, n) => rowOf(first + n)).join(""),
    );
}

interface Measured {
  readonly lines: readonly string[];
  readonly seconds: number;
  readonly cpuSeconds: number;
}

function measure(words: string): Measured {
  const timed = ['TIMEFORMAT="%R %U %S"; time "$@"', "bash", process.execPath, ...words.split(" ")];
  const { status, stdout, stderr } = spawnSync("bash", ["-c", ...timed], { cwd: dir, encoding: "utf8" });
  strictEqual(status, 0, stderr);
  const [seconds = 0, user = 0, system = 0] = stderr.trim().split(/\s/).slice(-3).map(Number);
  return { lines: stdout.trim().split("\n").sort(), seconds, cpuSeconds: user + system };
}

function compare(
  name: string,
  commands: readonly [string, string],
  figure: "seconds" | "cpuSeconds",
  pairs: number,
): void {
  const runs = Array.from({ length: pairs }, () => commands.map(measure));
  deepStrictEqual(runs[0]![0]!.lines, runs[0]![1]!.lines);
  const [chain, other] = [0, 1].map(
    (n) => runs.map((pair) => pair[n]![figure]).sort((a, b) => a - b)[pairs >> 1]!,
  );
  console.log(`| ${name} | ${chain!.toFixed(2)} s | ${other!.toFixed(2)} s |`);
}

function measureGuesses(): void {
  const writeLines = (name: string, count: number, lineOf: (n: number) => string): void =>
    writeFileSync(join(dir, name), Array.from({ length: count }, (_, n) => `${lineOf(n)}\n`).join(""));
  const wide = (columns: number) => (row: number) =>
    Array.from({ length: columns }, (_, n) =>
      row === 0 ? (["shop", "cents"][n] ?? `c${n}`) : (row * (n + 7)) % 1_009,
    ).join();
  const event = (names: number) => (n: number) =>
    JSON.stringify({ shop: n % 50, cents: n, [`p${n % names}`]: `v${n}` });
  writeSales("6-columns.csv", 10_000);
  writeLines("300-columns.csv", 10_001, wide(300));
  for (const names of [3, 3_000]) writeLines(`${names}-names.jsonl`, 10_000, event(names - 2));
  for (const name of ["6-columns.csv", "300-columns.csv", "3-names.jsonl", "3000-names.jsonl"]) {
    const runs = Array.from({ length: 7 }, () =>
      ["guessed", "declared"].map(
        (way) => JSON.parse(measure(`guess.mjs ${name} ${way}`).lines[0]!) as [number, unknown],
      ),
    );
    deepStrictEqual(runs[0]![0]![1], runs[0]![1]![1]);
    const medians = [0, 1].map((n) =>
      runs
        .map((pair) => pair[n]![0])
        .sort((a, b) => a - b)[3]!
        .toFixed(0),
    );
    console.log(`| 10,000 rows of ${name}, guessed against declared | ${medians.join(" ms | ")} ms |`);
  }
}

function measureAsync(): void {
  console.log(measure("async-steps.mjs").lines.join("\n"));
}

/** The consumer takes nothing for the first ten seconds. */
function measurePipe(): void {
  const [line, rows] = [JSON.stringify({ id: 1, text: "word ".repeat(196) }), 2_000 * megabytes];
  const command = `yes "$1" | head -n ${rows} | "$0" pipe.mjs ${memory * 2 ** 20} | (sleep 10; uniq -c)`;
  const started = performance.now();
  const { stdout, stderr } = spawnSync("bash", ["-c", command, process.execPath, line], {
    cwd: dir,
    encoding: "utf8",
  });
  strictEqual(stdout.trim(), `${rows} ${line}`, stderr);
  const [peak, written] = JSON.parse(stderr) as [number, number];
  const seconds = (performance.now() - started) / 1_000;
  console.log(
    `| ${2 * megabytes} MB through a pipe and an async step in ${memory} MiB | ${peak.toFixed(0)} MiB, ${written} bytes to disk, ${seconds.toFixed(0)} s | |`,
  );
}

function measureSizes(): void {
  const sizes = { "small.csv": megabytes * 1_000, "large.csv": megabytes * 10_000 };
  for (const [name, rows] of Object.entries({ ...sizes, "tiny.csv": 100 })) writeSales(name, rows);
  writeFileSync(
    join(dir, "shops.csv"),
    `shop,town\n${Array.from({ length: 1_000 }, (_, n) => `${n},town ${n % 50}\n`).join("")}`,
  );

  const job = "node_modules/fanfold/packages/cli/bin/fanfold.js run towns.mjs --workers 1 --out - --quiet";
  compare(
    `join and grouping of ${megabytes / 10} MB, CPU time, against the job`,
    ["towns.mjs", job],
    "cpuSeconds",
    5,
  );
  compare(
    `filter and grouping of ${megabytes} MB, against csv-parse`,
    ["filter.mjs", "filter-script.mjs"],
    "seconds",
    1,
  );
  const [chainMs, jobMs] = JSON.parse(measure("tiny.mjs").lines[0]!) as [number, number];
  console.log(`| 100 rows, against runJob | ${chainMs.toFixed(1)} ms | ${jobMs.toFixed(0)} ms |`);
  for (const [name, rows] of Object.entries(sizes)) {
    const { lines, seconds } = measure(`sort.mjs ${name} ${memory * 2 ** 20}`);
    const [sorted, peak] = JSON.parse(lines[0]!) as [number, number];
    strictEqual(sorted, rows);
    console.log(
      `| sort of ${rows / 10_000} MB in ${memory} MiB, peak memory | ${peak.toFixed(0)} MiB, ${seconds.toFixed(1)} s | |`,
    );
  }
}

try {
  cpSync(join(root, "bench/speed/jobs/library"), dir, { recursive: true });
  mkdirSync(join(dir, "node_modules"));
  symlinkSync(root, join(dir, "node_modules/fanfold"));
  symlinkSync(join(root, "test/node_modules/csv-parse"), join(dir, "node_modules/csv-parse"));
  console.log("| | chain | other |\n|---|--:|--:|");
  for (const [name, run] of Object.entries({
    guesses: measureGuesses,
    async: measureAsync,
    pipe: measurePipe,
    sizes: measureSizes,
  }))
    if (name.startsWith(flags.only)) run();
} finally {
  rmSync(dir, { recursive: true, force: true });
}
