import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { from } from "../src/index.js";

class User {
  name = "Ada";
  secret = "1234";
  toJSON(): object {
    return { name: this.name, secret: "****" };
  }
}

/** Returns what was asked for the rows of each run, which share a cache. */
async function askedFor(field: "name" | "secret", ...runs: readonly object[]): Promise<unknown[]> {
  const cacheDir = mkdtempSync(join(tmpdir(), "cached-models-"));
  onTestFinished(() => rmSync(cacheDir, { recursive: true }));
  const ask = vi.fn((text: string) => text);
  const f = field === "name" ? ({ name }: User) => ask(name) : ({ secret }: User) => ask(secret);
  for (const row of runs)
    await from([row as User])
      .mapAsync("ask", f, { cache: { version: "1" } })
      .toArray({ cacheDir });
  return ask.mock.calls.flat();
}

it("a function that reads named fields gets those of a model, once", async () => {
  expect(await askedFor("name", new User(), new User())).toEqual(["Ada"]);
  expect(await askedFor("secret", new User(), new User())).toEqual(["1234"]);
});

it("a function that passes its row on keeps the mask", async () => {
  const rows = from([new User()]).mapAsync("copy", (user) => ({ ...user }));
  expect(await rows.toArray()).toEqual([{ name: "Ada", secret: "****" }]);
});
