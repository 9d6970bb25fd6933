/** `pnpm mutate AREA`: plants small bugs, one at a time, and reports those that the quick tests miss. */
import { randomInt } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, posix } from "node:path";
import { fileURLToPath } from "node:url";
import { flagsOf, refuse, whole } from "../command-line.js";
import { areas } from "./areas.js";
import { describeMutant, draw, instrument, type Mutant, type Source } from "./mutants.js";
import { makeSandbox } from "./sandbox.js";
import { Trials } from "./trials.js";

const usage = `pnpm mutate AREA [--seed N] [--count 40] [--only TEXT,…] [--uncovered]

Tries a sample of mutants against the quick tests of their package, and lists those that no test catches.

${[...areas].map(([name, folder]) => `  ${name.padEnd(12)} ${folder}`).join("\n")}

  --seed       Chooses the sample. Without it, a seed is drawn and printed.
  --count      The size of the sample.
  --only       Draws only where "PATH:LINE:" contains one of these texts, such as log/ or lease.ts:33:
  --uncovered  Tries no mutant, and lists the lines with mutants that no test reaches.`;

const root = fileURLToPath(new URL("../../../", import.meta.url));
const [area = ""] = process.argv[2]?.startsWith("-") ? [] : process.argv.splice(2, 1);
const flags = flagsOf(usage, { seed: String(randomInt(1, 1e9)), count: "40", only: "", uncovered: false });
const [seed, count] = [whole("--seed", flags.seed), whole("--count", flags.count)];
const folder = areas.get(area) ?? refuse(`the first argument must be one of ${[...areas.keys()].join(", ")}`);

const sources: Source[] = readdirSync(join(root, folder), { recursive: true, encoding: "utf8" })
  .filter((name) => name.endsWith(".ts"))
  .sort()
  .map((name) => ({
    name: posix.join(folder, name),
    content: readFileSync(join(root, folder, name), "utf8"),
  }));
const all = await instrument(sources);
const candidates = all.mutants.filter(({ fileName, location }) =>
  flags.only.split(",").some((text) => `${fileName}:${location.start.line + 1}:`.includes(text)),
);
if (candidates.length === 0) refuse(`no mutant of ${folder} matches --only ${flags.only}`);
const { files, mutants } = flags.uncovered
  ? { files: all.files, mutants: candidates }
  : await instrument(sources, draw(candidates, seed, count));
if (!flags.uncovered)
  console.log(`${area}: ${mutants.length} of ${candidates.length} mutants, with --seed ${seed}`);

const scratch = scratchIn(tmpdir());
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(130));
makeSandbox(root, join(scratch, "checkout"), files);
process.chdir(join(scratch, "checkout"));
// A test that fails or is killed leaves its files behind.
process.env["TMPDIR"] = mkdirSync(join(scratch, "tmp"), { recursive: true });
if (existsSync("/dev/shm")) process.env["FANFOLD_TEST_FAST_DISK"] = scratchIn("/dev/shm");
const trials = await Trials.open(process.cwd());
try {
  await trials.survey(folder.replace(/\/src\b.*/, "/test/"));
  if (flags.uncovered) listUnreached(mutants.filter(({ id }) => !trials.reaches(id)));
  else await tryEach();
} finally {
  await trials.close();
}
// Vitest has set an exit code for the failed tests, which are the wanted result here.
process.exit(0);

function scratchIn(parent: string): string {
  const made = realpathSync(mkdtempSync(join(parent, "mutate-")));
  process.on("exit", () => rmSync(made, { recursive: true, force: true, maxRetries: 3 }));
  return made;
}

async function tryEach(): Promise<void> {
  let caught = 0;
  for (const mutant of mutants) {
    const verdict = await trials.judge(mutant.id);
    if (verdict.type === "caught" || verdict.type === "timed out") caught += 1;
    console.log(`${verdict.type.padEnd(12)} ${describeMutant(mutant, sources)}`);
    if (verdict.type === "caught") console.log(`${"".padEnd(14)} by ${verdict.by}`);
  }
  console.log(
    `${area}: ${caught} of ${mutants.length} caught (${Math.floor((100 * caught) / mutants.length)} %)`,
  );
}

function listUnreached(unreached: readonly Mutant[]): void {
  for (const { name } of sources) {
    const lines = unreached
      .filter(({ fileName }) => fileName === name)
      .map(({ location }) => location.start.line + 1);
    if (lines.length > 0) console.log(`${name}: ${[...new Set(lines)].sort((a, b) => a - b).join(" ")}`);
  }
  console.log(`${area}: no test reaches ${unreached.length} of ${mutants.length} mutants`);
}
