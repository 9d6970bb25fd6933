import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";

/** Returns the command line of a process; `undefined` if the system does not reveal it. */
export function commandLineOf(pid: number): string | undefined {
  try {
    if (process.platform === "linux")
      return readFileSync(`/proc/${pid}/cmdline`, "utf8").replaceAll("\0", " ");
  } catch {
    // /proc is not mounted, or the process is gone.
  }
  const { error, stdout } = spawnSync("ps", ["-ww", "-o", "command=", "-p", String(pid)], {
    encoding: "utf8",
  });
  return error === undefined ? stdout : undefined;
}
