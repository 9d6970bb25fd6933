/**
 * Gives damaged files to the readers of CSV, JSON, Parquet and Arrow. Each file must be read or refused with an error code, soon and in
 * bounded memory.
 * A fixed number of files here; `pnpm chaos fuzz --reader csv --minutes N` for as long as one likes.
 */
import { type ChildProcess, fork } from "node:child_process";
import { copyFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { sweep, testSeed } from "../sweeps.js";
import { fuzzFolder } from "./decoders.js";
import { Chance, mutant, overwritten, withTokens } from "./mutation.js";
import { fuzzedReaders } from "./readers.js";

const seed = Number(process.env["FANFOLD_FUZZ_SEED"] ?? testSeed);
const minutes = Number(process.env["FANFOLD_FUZZ_MINUTES"] ?? 0);
const only = process.env["FANFOLD_FUZZ_READER"] ?? "";
const readers = fuzzedReaders.filter(({ name }) => only === "" || name === only);
const quickFiles = sweep({ sample: 120, full: 400 });
/** No file is over a few hundred kilobytes, so a reader that takes this long hangs. */
const readMsMax = 30_000;
const faultsMax = 20;

interface Outcome {
  readonly records?: number;
  readonly refusal?: string;
  readonly fault?: string;
}

const { dir, remove } = fuzzFolder();
let child: ChildProcess | undefined;
afterAll(() => {
  child?.kill("SIGKILL");
  remove();
});

function outcomeOf(request: object): Promise<Outcome> {
  child ??= fork(join(import.meta.dirname, "reader-process.mjs"), {
    execArgv: ["--max-old-space-size=512"],
    stdio: ["ignore", "ignore", "ignore", "ipc"],
  });
  const reading = child;
  return new Promise((resolve) => {
    const timer = setTimeout(() => reading.kill("SIGKILL"), readMsMax);
    const finish = (outcome: Outcome): void => {
      clearTimeout(timer);
      reading.off("message", finish).off("exit", died);
      resolve(outcome);
    };
    const died = (code: number | null, signal: string | null): void => {
      child = undefined;
      finish({
        fault:
          signal === "SIGKILL"
            ? "it hangs"
            : code === 3
              ? "it takes over 1 GiB"
              : `the process died (${signal ?? code})`,
      });
    };
    reading.on("message", finish).on("exit", died).send(request);
  });
}

describe(`damaged files (seed ${seed})`, () => {
  const budgetMs = (minutes * 60_000) / readers.length;
  for (const { name, corpus: corpusIn, tokens, spec } of readers) {
    it(
      `are read or refused with a code: ${name}`,
      async () => {
        const chance = new Chance(seed);
        const corpus = await corpusIn(dir);
        const path = join(dir, "input");
        const until = performance.now() + budgetMs;
        const faults: string[] = [];
        let [files, read, slowestMs] = [0, 0, 0];
        for (; (files < quickFiles || performance.now() < until) && faults.length < faultsMax; files += 1) {
          const kept = chance.pick(corpus);
          const gentle = tokens.length > 0 ? withTokens(kept, tokens, chance) : overwritten(kept, chance);
          const bytes = chance.whole(4) === 0 ? mutant(corpus, chance) : gentle;
          writeFileSync(path, bytes);
          const request = {
            reader: spec(chance),
            splitBytes: chance.whole(4) === 0 ? 1 + (bytes.length >> 2) : undefined,
            limits: {
              skipsMalformed: chance.whole(4) === 0,
              blockBytes: chance.pick([undefined, undefined, 64]),
            },
          };
          const startedMs = performance.now();
          const { records = 0, fault } = await outcomeOf({ path, ...request });
          slowestMs = Math.max(slowestMs, Math.round(performance.now() - startedMs));
          if (records > 0) read += 1;
          if (fault === undefined) continue;
          const copy = join(tmpdir(), `fanfold-fuzz-${name}-${seed}-${files}`);
          copyFileSync(path, copy);
          faults.push(`${copy} ${JSON.stringify(request)}: ${fault}`);
          console.error(faults.at(-1));
        }
        if (minutes > 0)
          console.log(
            `${name}: ${files} files, ${read} of them with records, the slowest ${slowestMs} ms, seed ${seed}`,
          );
        expect(faults).toEqual([]);
        // Files that are all refused at their first byte would test nothing.
        expect(read).toBeGreaterThan(files / 20);
      },
      budgetMs + 120_000,
    );
  }
});
