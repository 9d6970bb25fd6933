import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";

const program = fileURLToPath(new URL("../dist/speed/rehearsal.js", import.meta.url));

it.each([
  ["ordinary pages", "", /publishOutput/],
  ["tiny pages", "1000", /page of publishOutput\.winners/],
])(
  "publishes a small sort, although workers and leaders fail: %s",
  (_name, pageBytes, order) => {
    const { status, stdout, stderr } = spawnSync(
      process.execPath,
      [program, "--terabytes", "0.02", "--workers", "4", "--verbose"],
      { encoding: "utf8", env: { ...process.env, FANFOLD_TEST_PAGE_BYTES: pageBytes } },
    );
    expect(status, stderr).toBe(0);
    expect(stdout).toContain("No data moves");
    expect(stdout).toMatch(/Published TB +\| +0\.020 /);
    expect(stdout).toMatch(/killed +\| +2 \/ 2 /);
    expect(stderr).toMatch(order);
  },
  180_000,
);
