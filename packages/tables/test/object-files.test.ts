import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pendingName } from "@fanfold/stores";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { storesVariable } from "../../stores/src/places/object-place.js";
import { inputFilesMax } from "../src/input/file-finder.js";
import { listInputFiles } from "../src/input/input-files.js";

const folder = mkdtempSync(join(tmpdir(), "fanfold-listed-"));
const store = `export default { scheme: "listed", open: (bucket) => ({
  find: async () => undefined,
  async *list(prefix) {
    const page = (keys) =>
      keys.filter((key) => key.startsWith(prefix)).map((key) => ({ key, bytes: 0, version: "1", modifiedMs: 0 }));
    for (let at = 0; bucket === "many" && at < ${inputFilesMax}; at += 1000)
      yield page(Array.from({ length: 1000 }, (_, index) => "t/d=0/" + (at + index)));
    yield page(["t/d=1/a", "t/d=2/a"]);
    if (bucket === "pending") yield page(["t/${pendingName}"]);
    if (bucket === "nested") yield page(["t/d=2/${pendingName}", "t/d=2/copy/d=1/a"]);
    if (bucket === "daily") yield page(["t/d=2/${pendingName}"]);
  },
}) };`;
const none = { isChosen: () => false };

beforeAll(() => {
  writeFileSync(join(folder, "store.mjs"), store);
  vi.stubEnv(storesVariable, join(folder, "store.mjs"));
});

afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

test("unchosen objects do not count against the limit of files", async () => {
  const files = await listInputFiles(["listed://many/t"], { isChosen: (path) => path.includes("d=2") });
  expect(files.map(({ path }) => path)).toEqual(["listed://many/t/d=2/a"]);
}, 60_000);

test("choosing nothing differs from matching nothing", async () => {
  for (const key of ["t", "t/d=*"]) expect(await listInputFiles([`listed://few/${key}`], none)).toEqual([]);
  await expect(listInputFiles(["listed://few/other"], none)).rejects.toThrow("listed://few/other");
});

test("a folder that is being published is refused before a chosen object appears", async () => {
  const isChosen = (path: string): boolean => !/d=[12]/.test(path);
  await expect(listInputFiles(["listed://pending/t"], { isChosen })).rejects.toThrow("is being published");
});

test("a day that is being published does not keep another from being read", async () => {
  expect(
    await listInputFiles(["listed://daily/t"], { isChosen: (path) => !path.includes("d=2") }),
  ).toHaveLength(1);
  await expect(listInputFiles(["listed://daily/t"], {})).rejects.toThrow("is being published");
});

test("a rejected folder that is being published is refused if it holds a chosen one", async () => {
  const isChosen = (path: string): boolean => path.includes("d=1");
  await expect(listInputFiles(["listed://nested/t"], { isChosen })).rejects.toThrow("is being published");
});
