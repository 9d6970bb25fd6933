import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { notTested } from "../oracles.js";
import { isInstalled } from "../programs.js";

const dockerfile = readFileSync(new URL("../../docker/Dockerfile", import.meta.url), "utf8");
const asProcess1 = ["--pid", "--fork", "--kill-child", "--mount-proc"];
const canBeProcess1 = isInstalled("tini") && spawnSync("unshare", [...asProcess1, "true"]).status === 0;
if (!canBeProcess1) notTested("the image's entry point: it needs tini and root");

describe("the Dockerfile", () => {
  it.skipIf(!canBeProcess1)(
    "has an entry point that reaps orphans, and passes on SIGTERM and the exit code",
    () => {
      const entryPoint: string[] = JSON.parse(/^ENTRYPOINT (.*)$/m.exec(dockerfile)![1]!);
      const program = `const orphan = Number(child_process.execSync("sleep 0.1 & echo $!"));
      while (fs.existsSync("/proc/" + orphan));
      process.on("SIGTERM", () => process.exit(7));
      setInterval(() => process.kill(1), 100);`;
      const args = [...asProcess1, ...entryPoint.with(-1, process.execPath), "--eval", program];
      expect(spawnSync("unshare", args, { timeout: 30_000, killSignal: "SIGKILL" }).status).toBe(7);
    },
  );

  it("builds in one stage and runs as nobody in particular in another", () => {
    const lines = dockerfile.split("\n");
    const stages = lines.filter((line) => line.startsWith("FROM "));
    expect(stages).toHaveLength(2);
    const last = lines.slice(lines.lastIndexOf(stages[1] ?? ""));
    expect(last).toContain("USER node");
    expect(last.findIndex((line) => line.startsWith("USER"))).toBeLessThan(
      last.findIndex((line) => line.startsWith("ENTRYPOINT")),
    );
    expect(last.join("\n")).toMatch(
      /HEALTHCHECK .*CMD \["fanfold", "health", "--data-dir", "\/var\/lib\/fanfold"\]/,
    );
  });
});
