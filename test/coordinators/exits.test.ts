/** However a coordinator's process ends by itself, its last line has a code, and so has its exit. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { fanfold, startCoordinator, tempFolder } from "../harness/fanfold-process.js";

const lastLine = (text: string): string => text.trimEnd().split("\n").at(-1) ?? "";

/** A file may not grow beyond this: for the log a disk that takes no more, in the middle of the first term. */
const fileBytesMax = 700;

it("whose disk takes no more says that its log cannot be written, with exit code 1, and goes on from there", async () => {
  const dir = tempFolder();
  const through = ["prlimit", `--fsize=${fileBytesMax}`];
  const args = ["coordinator", "--listen", "127.0.0.1:0", "--data-dir", join(dir, "c")];
  const { exitCode, stderr } = await fanfold(args, { through });
  expect(lastLine(stderr)).toMatch(/^error LOG_UNWRITABLE: The replica's log cannot be written: EFBIG/);
  expect(exitCode).toBe(1);
  const again = await startCoordinator(join(dir, "c"));
  const listed = await fanfold(["jobs", "--coordinators", again.url]);
  expect(listed.exitCode, listed.stderr).toBe(0);
});

it("that finds its folder or its port taken, or is given a token that is no secret, says so with exit code 2", async () => {
  const dir = tempFolder();
  const first = await startCoordinator(join(dir, "c"));
  const listen = ["coordinator", "--listen", new URL(first.url).host];
  const elsewhere = ["coordinator", "--listen", "127.0.0.1:0"];
  const secret = join(dir, "secret");
  writeFileSync(secret, "the-secret-of-this-cluster\n");
  const signed = join(dir, "signed");
  const made = await fanfold(["token", "create", "--role", "worker", "--token-file", secret]);
  expect(made.exitCode, made.stderr).toBe(0);
  writeFileSync(signed, made.stdout);
  const ends: readonly (readonly [string[], RegExp])[] = [
    [[...elsewhere, "--data-dir", join(dir, "c")], /^error USAGE: .*c is in use by another process/],
    [
      [...listen, "--data-dir", join(dir, "d")],
      /^error USAGE: Cannot listen on .*: the address is already in use/,
    ],
    [
      [...elsewhere, "--data-dir", join(dir, "d"), "--token-file", signed],
      /^error USAGE: A coordinator needs the cluster's secret, not a token/,
    ],
  ];
  const ended = await Promise.all(ends.map(([args]) => fanfold(args)));
  for (const [at, { exitCode, stderr }] of ended.entries()) {
    expect(lastLine(stderr)).toMatch(ends[at]?.[1] ?? /^$/);
    expect(exitCode).toBe(2);
  }
  first.process.child.kill("SIGTERM");
  const { exitCode, stderr } = await first.process.finished;
  expect([exitCode, lastLine(stderr)]).toEqual([0, expect.stringContaining("coordinator is shutting down")]);
});
