/**
 * `pnpm bench kernels`: for each kernel, the CPU time of the work it does next to that of what is done without it, by the same
 * classes that jobs run. Both sides run in turn.
 */
import { type ChildProcess, fork } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { dataFile } from "../data/data-file.js";
import { type BenchOptions, chosen } from "../options.js";
import { ratioOf, type Spread, spreadOf } from "../statistics.js";
import type { Table } from "../table.js";
import type { KernelInput, KernelWork } from "./kernel-work.js";
import { kernelWorks } from "./kernel-works.js";
import type { RoundResult } from "./side-main.js";

export interface KernelResult {
  readonly name: string;
  readonly about: string;
  readonly withMs: Spread;
  readonly withoutMs: Spread;
  /** Time without the kernel, divided by that with it. */
  readonly ratio: Spread;
  /** Whether both sides have come to the same. */
  readonly isSame: boolean;
}

const bytesDefault: number = 32 * 1024 * 1024;
/** Rounds take some tenths of a second: so many make a repeat. */
const roundsPerRepeat = 3;
/** For the compiler to have seen all there is, and memory to have grown. */
const warmUpRounds = 2;

/** @throws Error when no kernel is chosen, or a side fails. */
export async function measureKernels(
  options: BenchOptions,
  progress: (text: string) => void,
): Promise<KernelResult[]> {
  const works = chosen(kernelWorks, options.only);
  const files = inputOf(options);
  const results: KernelResult[] = [];
  for (const work of works) {
    const result = await measureOne(work, files, roundsPerRepeat * options.repeats);
    progress(`${result.name}: ${result.ratio.median.toFixed(2)}`);
    results.push(result);
  }
  return results;
}

function inputOf({ dir, seed, size: bytes = bytesDefault }: BenchOptions): KernelInput {
  const pathOf = (kind: "zipf" | "json" | "sort"): string => dataFile({ kind, bytes, seed, dir }).path;
  const logs = pathOf("json");
  const csv = `${logs}.csv`;
  writeFileSync(csv, csvOf(readFileSync(logs, "utf8")));
  return { words: pathOf("zipf"), logs, csv, records: pathOf("sort"), dir: join(dir, "kernels") };
}

function csvOf(logs: string): string {
  const rows = logs
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => Object.values(JSON.parse(line) as object).join(","));
  const names = Object.keys(JSON.parse(logs.slice(0, logs.indexOf("\n"))) as object);
  return `${names.join(",")}\n${rows.join("\n")}\n`;
}

async function measureOne(work: KernelWork, files: KernelInput, rounds: number): Promise<KernelResult> {
  const sides = [new Side(work, "with", files), new Side(work, "without", files)] as const;
  try {
    const results: [RoundResult[], RoundResult[]] = [[], []];
    for (let round = -warmUpRounds; round < rounds; round += 1) {
      for (const index of round % 2 === 0 ? ([0, 1] as const) : ([1, 0] as const)) {
        const result = await sides[index].runRound();
        if (round >= 0) results[index].push(result);
      }
    }
    const [withMs, withoutMs] = results.map((side) => side.map(({ cpuMs }) => cpuMs)) as [number[], number[]];
    return {
      name: work.name,
      about: work.about,
      withMs: spreadOf(withMs),
      withoutMs: spreadOf(withoutMs),
      ratio: ratioOf(withoutMs, withMs),
      isSame: new Set(results.flat().map(({ answer }) => answer)).size === 1,
    };
  } finally {
    await Promise.all(sides.map((side) => side.stop()));
  }
}

class Side {
  readonly #child: ChildProcess;
  readonly #dir: string;
  /** Rejects when the process ends. */
  readonly #ended: Promise<never>;

  constructor(work: KernelWork, side: "with" | "without", files: KernelInput) {
    this.#dir = `${files.dir}-${side}`;
    mkdirSync(this.#dir, { recursive: true });
    const isOff = side === "without" && work.isWithoutAny === true;
    this.#child = fork(
      fileURLToPath(new URL("side-main.js", import.meta.url)),
      [String(kernelWorks.indexOf(work)), side, JSON.stringify({ ...files, dir: this.#dir })],
      { env: { ...process.env, FANFOLD_OFF: isOff ? "kernels,generated-code" : "" } },
    );
    this.#ended = once(this.#child, "exit").then(() => {
      throw new Error(`${work.name}, ${side} it: the process has ended`);
    });
    this.#ended.catch(() => undefined);
  }

  /** @throws Error when the process has ended. */
  async runRound(): Promise<RoundResult> {
    this.#child.send("round");
    const [result] = (await Promise.race([once(this.#child, "message"), this.#ended])) as [RoundResult];
    return result;
  }

  async stop(): Promise<void> {
    if (this.#child.connected) this.#child.disconnect();
    await this.#ended.catch(() => undefined);
    rmSync(this.#dir, { recursive: true, force: true });
  }
}

export function kernelTable(results: readonly KernelResult[]): Table {
  const head = ["kernel", "with: CPU ms", "without", "ratio", "min, max", "answer"];
  const rows = results.map(({ name, about, withMs, withoutMs, ratio, isSame }) => [
    `${name}: ${about}`,
    withMs.median.toFixed(0),
    withoutMs.median.toFixed(0),
    `${ratio.median.toFixed(2)}×`,
    `${ratio.min.toFixed(2)}, ${ratio.max.toFixed(2)}`,
    isSame ? "same" : "WRONG",
  ]);
  return { head, rows };
}
