import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";

describe("the Dockerfile", () => {
  it("builds in one stage and runs as nobody in particular in another", () => {
    const lines = readFileSync(new URL("../../docker/Dockerfile", import.meta.url), "utf8").split("\n");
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
