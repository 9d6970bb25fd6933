/** Runs `jobs/noted-rounds.ts`, which stops in the middle until it is told to go on, and counts the work that it repeats. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { FanfoldProcess, jobs, outputLines } from "./fanfold-process.js";

const rows = 8;

export class NotedRounds {
  readonly #dir: string;
  readonly #client: FanfoldProcess;

  /** Resolves when the job waits in round 10. */
  static async start(
    dir: string,
    cluster: readonly string[],
    run = (args: readonly string[]): FanfoldProcess => new FanfoldProcess(args),
  ): Promise<NotedRounds> {
    mkdirSync(dir, { recursive: true });
    writeFileSync(join(dir, "in.txt"), Array.from({ length: rows }, (_, n) => `${n}\n`).join(""));
    const options = ["--out", join(dir, "out"), "--set", `dir=${dir}`, "--reducers", "2", "--no-backups"];
    const client = run([
      "submit",
      join(jobs, "noted-rounds.ts"),
      join(dir, "in.txt"),
      ...options,
      ...cluster,
    ]);
    while (!existsSync(join(dir, "notes")) || !readFileSync(join(dir, "notes"), "utf8").includes("10 9\n")) {
      if (client.child.exitCode !== null) throw new Error((await client.finished).stderr);
      await new Promise((resolve) => setTimeout(resolve, 20));
    }
    return new NotedRounds(dir, client);
  }

  private constructor(dir: string, client: FanfoldProcess) {
    this.#dir = dir;
    this.#client = client;
  }

  /** Lets the job go on, checks its output, and returns the rounds in which a row was moved twice. */
  async finish(): Promise<number[]> {
    writeFileSync(join(this.#dir, "go"), "");
    const { exitCode, stderr } = await this.#client.finished;
    expect(exitCode, stderr).toBe(0);
    const expected = Array.from({ length: rows }, (_, n) => `${n + 20}\t20`);
    expect(outputLines(join(this.#dir, "out", "moved")).sort()).toEqual(expected);
    const notes = readFileSync(join(this.#dir, "notes"), "utf8").trimEnd().split("\n");
    expect(new Set(notes).size).toBe(20 * rows);
    const repeated = notes.filter((note, index) => notes.indexOf(note) < index);
    return [...new Set(repeated.map((note) => Number.parseInt(note, 10)))].sort((a, b) => a - b);
  }
}
