/**
 * Follows a guide of `docs/guides` in an empty folder, as its reader would:
 *
 * - A block after a sentence such as "Save this as `NAME`:" is written to that file.
 * - Any other `sh` block is run, and must succeed. If its first line ends in "Leave it running.", it gets a terminal of its own.
 * - A `text` block is the exact standard output of the commands before it, and a `text excerpt` block is a part of that output.
 *
 * No command may give a warning that `--fail-on-warnings` would stop at, unless the guide shows a failure.
 * `fanfold` is the command of this checkout. To test an installed package instead, set FANFOLD_INSTALLED to the folder with its command.
 */

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFailed, onTestFinished } from "vitest";
import { command } from "../harness/fanfold-process.js";

export interface Block {
  readonly language: string;
  readonly text: string;
  readonly file: string | undefined;
  /** The heading that the block is under. */
  readonly section: string;
}

export function guideText(name: string): string {
  return readFileSync(new URL(`../../docs/guides/${name}`, import.meta.url), "utf8");
}

export function blocksOf(page: string): readonly Block[] {
  const blocks: Block[] = [];
  let section = "";
  const parts = /^## ([^\n]+)$|(?:\b[Ss]ave\s[^`.]*`([^`\n]+)`:\n\n)?^```([^\n]+)\n(.*?)^```$/gms;
  for (const [, heading, file, language = "", text = ""] of page.matchAll(parts)) {
    if (heading === undefined) blocks.push({ language, text, file, section });
    else section = heading;
  }
  return blocks;
}

interface Terminal {
  readonly child: ChildProcess;
  readonly closed: Promise<unknown>;
  readonly printed: { stdout: string; all: string };
}

interface GuideOptions {
  /** Text to replace throughout the guide, such as a port that may be taken. */
  readonly replace?: Readonly<Record<string, string | number>>;
  /** For each command that is left running, in order: the output that the reader waits for. */
  readonly ready?: readonly RegExp[];
  /** Variables that the guide tells its reader to set. */
  readonly env?: Readonly<Record<string, string>>;
}

export class GuideReader {
  readonly #home = mkdtempSync(join(tmpdir(), "fanfold-guide-"));
  readonly dir: string = join(this.#home, "work");
  readonly blocks: readonly Block[];
  readonly #unread: Block[];
  readonly #ready: readonly RegExp[];
  readonly #env: GuideOptions["env"];
  readonly #terminals: Terminal[] = [];
  readonly #leftRunning: Terminal[] = [];
  #lastOutput = "";

  constructor(name: string, { replace = {}, ready = [], env }: GuideOptions = {}) {
    const pattern = new RegExp(Object.keys(replace).join("|") || "(?!)", "g");
    this.blocks = blocksOf(guideText(name).replace(pattern, (found) => String(replace[found])));
    this.#unread = [...this.blocks];
    this.#ready = ready;
    this.#env = env;
    mkdirSync(this.dir);
    mkdirSync(join(this.#home, "bin"));
    symlinkSync(command, join(this.#home, "bin", "fanfold"));
    // A timeout alone does not show which command never became ready.
    onTestFailed(() => {
      for (const { printed } of this.#leftRunning) console.error(printed.all);
    });
    onTestFinished(async () => {
      for (const terminal of this.#terminals) await end(terminal, "SIGKILL");
      rmSync(this.#home, { recursive: true, force: true });
    });
  }

  /** Follows the guide up to the section with this heading, or to its end. Returns the output of the last commands. */
  async follow(until?: string): Promise<string> {
    const count =
      until === undefined ? this.#unread.length : this.#unread.findIndex(({ section }) => section === until);
    expect(count, `blocks before "${until}"`).toBeGreaterThan(0);
    for (const block of this.#unread.splice(0, count)) await this.#act(block);
    return this.#lastOutput;
  }

  /** Presses Ctrl-C for a command that was left running; the first is 0. */
  async interrupt(index: number): Promise<void> {
    await end(this.#leftRunning[index]!, "SIGINT");
  }

  read(file: string): string {
    return readFileSync(join(this.dir, file), "utf8");
  }

  async #act({ language, text, file }: Block): Promise<void> {
    if (file !== undefined) writeFileSync(join(this.dir, file), text);
    else if (language === "text") expect(this.#lastOutput).toBe(text);
    else if (language === "text excerpt") expect(this.#lastOutput).toContain(text.trimEnd());
    else if (language !== "sh")
      expect(["sql", "crontab", "python"], `a block that is not saved:\n${text}`).toContain(language);
    else if (/^#.* Leave it running\.\n/.test(text)) await this.#leaveRunning(text);
    else {
      const { child, closed, printed } = this.#open(text);
      await closed;
      expect(child.exitCode, `${text}\n${printed.all}`).toBe(0);
      this.#lastOutput = printed.stdout;
    }
  }

  #leaveRunning(text: string): Promise<void> {
    const ready = this.#ready[this.#leftRunning.length]!;
    const terminal = this.#open(text);
    this.#leftRunning.push(terminal);
    return new Promise((resolve, reject) => {
      for (const stream of [terminal.child.stdout, terminal.child.stderr])
        stream?.on("data", () => ready.test(terminal.printed.all) && resolve());
      void terminal.closed.then(() => reject(new Error(`${text}\nhas ended:\n${terminal.printed.all}`)));
    });
  }

  #open(text: string): Terminal {
    const bin = process.env["FANFOLD_INSTALLED"] ?? join(this.#home, "bin");
    const env = {
      FANFOLD_FAIL_ON_WARNINGS: "true",
      ...this.#env,
      HOME: this.#home,
      LC_ALL: "C",
      PATH: `${bin}:${dirname(process.execPath)}:${process.env["PATH"]}`,
    };
    // A process group of its own, so that a signal reaches the same processes as Ctrl-C.
    const child = spawn("bash", ["-e", "-o", "pipefail", "-c", text], {
      cwd: this.dir,
      env,
      detached: true,
      stdio: ["ignore", "pipe", "pipe"],
    });
    const printed = { stdout: "", all: "" };
    child.stdout.setEncoding("utf8").on("data", (chunk: string) => {
      printed.stdout += chunk;
      printed.all += chunk;
    });
    child.stderr.setEncoding("utf8").on("data", (chunk: string) => {
      printed.all += chunk;
    });
    const terminal = { child, closed: once(child, "close"), printed };
    this.#terminals.push(terminal);
    return terminal;
  }
}

async function end({ child, closed }: Terminal, signal: NodeJS.Signals): Promise<void> {
  if (child.exitCode === null && child.signalCode === null) process.kill(-child.pid!, signal);
  await closed;
}
