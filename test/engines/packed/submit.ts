import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";

/** Runs `spark-submit`, and returns its exit code and all that it has printed. */
export async function submit(
  args: readonly string[],
  { cwd, env, through = [] }: { cwd: string; env: NodeJS.ProcessEnv; through?: readonly string[] },
): Promise<{ exitCode: number; printed: string }> {
  const [file = "", ...words] = ["setpriv", "--pdeathsig", "TERM", ...through, "spark-submit", ...args];
  const child = spawn(file, words, {
    cwd,
    env: { ...process.env, ...env },
    stdio: ["ignore", "pipe", "pipe"],
  });
  let printed = "";
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding("utf8").on("data", (text) => (printed += text));
  const [exitCode] = await once(child, "close");
  return { exitCode, printed };
}

/** Returns the text of each file below a folder whose name matches. */
export function filesBelow(folder: string, pattern: RegExp): Record<string, string> {
  const names = readdirSync(folder, { recursive: true, encoding: "utf8" }).sort();
  const chosen = names.filter((name) => pattern.test(name) && statSync(join(folder, name)).isFile());
  return Object.fromEntries(chosen.map((name) => [name, readFileSync(join(folder, name), "utf8")]));
}
