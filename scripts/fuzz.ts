/** `pnpm chaos fuzz --minutes N [--seed S]`: changed bytes at every decoder, and random jobs, for as long as one likes; prints the seed. */
import { spawnSync } from "node:child_process";
import { randomInt } from "node:crypto";
import { flagsOf, positive, whole } from "./command-line.js";

const usage = `pnpm chaos fuzz [--minutes 1] [--seed S] [--reader csv|json|parquet|arrow]

Changed bytes at every decoder and reader, and random jobs held against plain JavaScript, for as long as one likes.
With --reader, all the time goes to that reader.`;
const values = flagsOf(usage, { minutes: "1", seed: String(randomInt(1, 2 ** 31)), reader: "" });
const minutes = positive("--minutes", values.minutes);
const seed = whole("--seed", values.seed);
const { reader } = values;
console.log(
  `seed ${seed}; again: pnpm chaos fuzz --minutes ${minutes} --seed ${seed}${reader === "" ? "" : ` --reader ${reader}`}`,
);
const env = {
  ...process.env,
  FANFOLD_FUZZ_MINUTES: String(minutes),
  FANFOLD_FUZZ_SEED: String(seed),
  FANFOLD_FUZZ_READER: reader,
};
const tests = reader === "" ? ["test/fuzz", "packages/tables/test/random-jobs"] : ["test/fuzz/readers"];
const ended = spawnSync("npx", ["vitest", "run", ...tests], { stdio: "inherit", env });
process.exitCode = ended.status ?? 1;
