/** Where a script puts its spills and its unfinished files, and how much room they take. */
import { spawnSync } from "node:child_process";
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { type Switch, watchPaths } from "@fanfold/job";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { count, from, lag, saveAll, sum } from "../src/index.js";
import { memoryBytesMin } from "../src/internal.js";

let [root, temp, data] = ["", "", ""];
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "script-disk-"));
  [temp, data] = [join(root, "temp"), join(root, "data")];
  for (const dir of [temp, data]) mkdirSync(dir);
  vi.stubEnv("TMPDIR", temp);
});
afterEach(() => {
  vi.unstubAllEnvs();
  watchPaths(undefined);
  rmSync(root, { recursive: true });
});

function filesIn(dir: string): { readonly name: string; readonly bytes: number }[] {
  return readdirSync(dir, { recursive: true, encoding: "utf8" }).flatMap((path) => {
    const stats = statSync(join(dir, path));
    return stats.isFile() ? [{ name: basename(path), bytes: stats.size }] : [];
  });
}

describe("spills", () => {
  const length = Math.ceil((2 * memoryBytesMin) / 4000);
  const text = (n: number): string => `${n}`.padEnd(4000, "x");
  const given = Array.from({ length }, (_, id) => ({
    id,
    group: (id * 7) % 13,
    text: text(id % (length - 50)),
  }));
  const [rows, options] = [from(given), { memoryBytes: memoryBytesMin }];

  it("are compressed, and read by the next stage as they are", async () => {
    let files: ReturnType<typeof filesIn> | undefined;
    const sorted = rows.orderBy("-id").map((row) => {
      files ??= filesIn(temp);
      return row.id;
    });
    expect(await sorted.toArray(options)).toEqual(given.map(({ id }) => id).reverse());
    expect(files!.length).toBeGreaterThan(1);
    expect(files!.filter(({ name }) => !name.startsWith("spill-"))).toEqual([]);
    expect(files!.reduce((total, { bytes }) => total + bytes, 0)).toBeLessThan(memoryBytesMin / 10);
    expect(readdirSync(temp)).toEqual([]);
  });

  it.each([
    ["ties of a sort", () => rows.orderBy("group")],
    ["distinct", () => rows.select("text").distinct()],
    ["a window", () => rows.window({ by: "group", order: "id" }, { before: lag("id") })],
    ["many groups", () => rows.groupBy("text", { n: count(), total: sum("id") })],
    ["two exchanges", () => rows.joinOn(rows.groupBy("group", { n: count() }), "group")],
    [
      "an async step",
      () =>
        rows
          .orderBy("group")
          .mapAsync("same", async (row) => row)
          .orderBy("-group"),
    ],
  ])("give the same rows in the same order as one segment: %s", async (_name, chainOf) => {
    const taken = new Set<Switch>();
    watchPaths(taken);
    const answer = async (): Promise<string> =>
      JSON.stringify(await chainOf().toArray(options)).replace(/x+/g, "");
    const handed = await answer();
    expect(taken.delete("handed-spills")).toBe(true);
    vi.stubEnv("FANFOLD_OFF", "handed-spills");
    expect(await answer()).toBe(handed);
    expect(taken.has("handed-spills")).toBe(false);
  });
});

describe("a saved file", () => {
  const rows = from([{ n: 1 }, { n: 2 }]);

  it("is written beside its target, and not to the temporary folder", async () => {
    let [beside, inTemp] = [0, 0];
    const watched = from(Array.from({ length: 3000 }, (_, n) => ({ n }))).map((row) => {
      if (row.n === 2999) [beside, inTemp] = [filesIn(data).length, filesIn(temp).length];
      return row;
    });
    await saveAll({ [join(data, "a.jsonl")]: watched, [join(data, "new", "b.csv")]: rows });
    expect(beside).toBeGreaterThan(0);
    expect(inTemp).toBe(0);
    expect(readdirSync(data, { recursive: true }).sort()).toEqual(["a.jsonl", "new", join("new", "b.csv")]);
  });

  it("leaves nothing after a failure, not even its missing folder", async () => {
    const failing = rows.map((): object => {
      throw new Error("no");
    });
    await expect(failing.save(join(data, "new", "a.csv"))).rejects.toThrow("no");
    expect(readdirSync(data)).toEqual([]);
  });

  it("may go to the folder that the run reads, which does not list the unfinished file", async () => {
    writeFileSync(join(data, "a.jsonl"), '{"n":1}\n');
    for (const input of [data, join(data, "**", "*")]) {
      expect(await from(input).save(join(data, "b.jsonl"))).toMatchObject({ rows: 1, warnings: [] });
      rmSync(join(data, "b.jsonl"));
    }
  });

  it("counts its own rows, and not those of the shuffles before it", async () => {
    expect(await rows.distinct().orderBy("-n").save(join(data, "a.csv"))).toMatchObject({ rows: 2 });
  });

  it("follows a link, and is named itself if its folder cannot be made", async () => {
    writeFileSync(join(data, "a.csv"), "");
    symlinkSync(join(data, "a.csv"), join(root, "link.csv"));
    await rows.save(join(root, "link.csv"), { force: true });
    expect(readFileSync(join(data, "a.csv"), "utf8")).toBe("n\n1\n2\n");
    writeFileSync(join(data, "file"), "");
    await expect(rows.save(join(data, "file", "a.csv"))).rejects.toThrow(/file.a\.csv/);
  });

  it.skipIf(process.platform === "win32")("replaces a pipe only when forced, as it does a file", async () => {
    const pipe = join(data, "pipe.csv");
    spawnSync("mkfifo", [pipe]);
    await expect(rows.save(pipe)).rejects.toMatchObject({ code: "OUTPUT_EXISTS" });
    await rows.save(pipe, { force: true });
    expect(readdirSync(data)).toEqual(["pipe.csv"]);
    expect(statSync(pipe).isFile()).toBe(true);
  });

  it("removes what a killed script has left in that folder", async () => {
    const script = `import { from } from ${JSON.stringify(new URL("../../../dist/index.js", import.meta.url).href)};
      await from([1]).map(() => process.kill(process.pid, "SIGKILL")).save(process.argv[1]);`;
    const { signal, stderr } = spawnSync(process.execPath, [
      "--input-type=module",
      "-e",
      script,
      join(data, "a.jsonl"),
    ]);
    expect(signal, String(stderr)).toBe("SIGKILL");
    expect(readdirSync(data)).toEqual([expect.stringMatching(/^\.saving/)]);
    await rows.save(join(data, "b.csv"));
    expect(readdirSync(data)).toEqual(["b.csv"]);
  });
});
