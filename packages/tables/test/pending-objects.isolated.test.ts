import { textLines } from "@fanfold/job";
import { type InputStore, ObjectMissing, type StoredObject } from "@fanfold/stores";
import { afterAll, beforeAll, beforeEach, expect, test, vi } from "vitest";
import { fileOf, recordsOf, temporaryFolder } from "../../formats/test/files.js";
import { storesVariable } from "../../stores/src/places/object-place.js";
import { listInputFiles } from "../src/input/input-files.js";
import { planSplits } from "../src/input/plan-splits.js";

const scratch = temporaryFolder();
const manifestOf = (jobId: string): string => JSON.stringify({ jobId, files: [] });
const changed = { code: "INPUT_CHANGED" };
let objects: Record<string, string>;
/** Takes the place of `objects` after the first page. */
let later: Record<string, string> | undefined;

const objectAt = (key: string): StoredObject => ({
  key,
  bytes: objects[key]!.length,
  version: objects[key]!,
  modifiedMs: 0,
});
const store: InputStore = {
  find: async (key) => (key in objects ? objectAt(key) : undefined),
  async read(key, { start, end }) {
    if (!(key in objects)) throw new ObjectMissing(key);
    return Buffer.from(objects[key]!.slice(start, end));
  },
  async *list(prefix) {
    for (let last = ""; ;) {
      const keys = Object.keys(objects).filter((key) => key.startsWith(prefix) && key > last);
      const page = keys.sort().slice(0, 2);
      if (page.length === 0) return;
      yield page.map(objectAt);
      last = page.at(-1)!;
      objects = later ?? objects;
    }
  },
};

function output(manifest: string, names: readonly string[]): Record<string, string> {
  return {
    "lake/d1/_SUCCESS": manifest,
    ...Object.fromEntries(names.map((name) => [`lake/d1/${name}`, "row\n"])),
  };
}

beforeAll(() => {
  vi.stubGlobal("pagedStore", store);
  vi.stubEnv(
    storesVariable,
    fileOf(scratch, "store.mjs", 'export default { scheme: "paged", open: () => pagedStore };'),
  );
});
beforeEach(() => {
  objects = { ...output(manifestOf("j1"), ["table/a"]), "lake/d2/_PENDING": manifestOf("j2") };
  later = undefined;
});
afterAll(() => {
  vi.unstubAllEnvs();
  vi.unstubAllGlobals();
});

test.each(["lake", "lake/*/table"])(
  "%s is refused if an output is replaced between two pages",
  async (input) => {
    objects = output(manifestOf("j1"), ["table/b", "table/c"]);
    later = output(manifestOf("j2"), ["table/a", "table/b", "table/c"]);
    await expect(listInputFiles([`paged://bkt/${input}`], {})).rejects.toMatchObject(changed);
  },
);

test("an output that is replaced before the page with its manifest is read whole", async () => {
  objects = output(manifestOf("j1"), ["B", "C"]);
  later = output(manifestOf("j2"), ["A", "B", "C"]);
  expect(await listInputFiles(["paged://bkt/lake"], {})).toHaveLength(3);
});

test("another program may rewrite its _SUCCESS", async () => {
  [objects, later] = [output("one", ["a", "b"]), output("two", ["a", "b"])];
  expect(await listInputFiles(["paged://bkt/lake"], {})).toHaveLength(2);
});

test("an object that is removed during or after the listing has changed", async () => {
  [objects, later] = [output("", ["a", "b"]), output("", ["b"])];
  await expect(listInputFiles(["paged://bkt/lake"], {})).rejects.toMatchObject(changed);
  const { reader } = textLines();
  const [split] = await planSplits({ inputs: ["paged://bkt/lake"], reader, splitBytes: undefined });
  objects = {};
  await expect(recordsOf(reader, split!.ranges)).rejects.toMatchObject(changed);
});

test.each(["lake", "lake/*/table", "l*", "**/a", "lake/{d1/table,d2/other}"])(
  "%s is refused while a chosen output is pending without files",
  async (input) => {
    await expect(listInputFiles([`paged://bkt/${input}`], {})).rejects.toThrow(
      "d2/ is being published by job j2",
    );
    expect(
      await listInputFiles([`paged://bkt/${input}`], { isChosen: (path) => !path.includes("d2") }),
    ).toHaveLength(1);
    expect(
      await listInputFiles([`paged://bkt/${input}`], { excludes: ["paged://bkt/lake/d2"] }),
    ).toHaveLength(1);
  },
);

test.each(["lake/*1/table", "lake/{d1/table,d3/table}"])(
  "%s ignores outputs that it cannot reach",
  async (input) => {
    objects["lake/_1/_PENDING"] = manifestOf("j3");
    expect(await listInputFiles([`paged://bkt/${input}`], {})).toHaveLength(1);
  },
);
