import { readFileSync } from "node:fs";
import { expect, it } from "vitest";

it("the example runs and says what its page says", async () => {
  const { story } = await import("../examples/one-snapshot.js");
  const page = readFileSync(new URL("../usage.md", import.meta.url), "utf8");
  expect(story).toHaveLength(3);
  expect(page).toContain(story.join("\n"));
});
