import { setImmediate } from "node:timers/promises";
import { afterEach, expect, test, vi } from "vitest";
import type { StoredObject } from "../src/places/object-store.js";
import { type FolderPage, listTree } from "../src/services/tree-listing.js";

const pageKeys = 20;
type Quirk =
  | "ignores delimiters"
  | "refuses delimiters"
  | "refuses other prefixes"
  | "is unsorted"
  | "stays in a folder"
  | "normalizes names"
  | "is regular";

async function listed(
  keys: readonly string[],
  isWanted = (_folder: string) => true,
  quirk: Quirk = "is regular",
  root = "t/",
) {
  const compared = (key: string): string => (quirk === "normalizes names" ? key.normalize() : key);
  const sorted = keys.toSorted((a, b) => Buffer.compare(Buffer.from(compared(a)), Buffer.from(compared(b))));
  const all =
    quirk === "is unsorted"
      ? [0, 1].flatMap((half) => sorted.filter((_, at) => at % 2 === half).reverse())
      : sorted;
  const cost = { requests: 0, trips: 0 };
  const objectOf = (key: string): StoredObject => ({ key, bytes: 1, version: "1", modifiedMs: 0 });
  async function* pages(prefix: string, isDelimited: boolean): AsyncGenerator<FolderPage> {
    if (quirk === "refuses delimiters" && isDelimited) throw new Error("denied");
    if (quirk === "refuses other prefixes" && prefix !== "t/") throw new Error("denied");
    const folds = isDelimited && quirk !== "ignores delimiters";
    const depth = prefix.split("/").length;
    const folded = (key: string): string =>
      folds && key.split("/").length > depth ? `${key.split("/").slice(0, depth).join("/")}/` : key;
    const shown = all.filter((key) => compared(key).startsWith(compared(prefix))).map(folded);
    let names = [...new Map(shown.map((name) => [compared(name), name])).values()];
    const isFolder = (name: string): boolean => folds && name.endsWith("/") && name !== prefix;
    do {
      const trip = cost.trips + 1;
      await setImmediate();
      Object.assign(cost, { requests: cost.requests + 1, trips: Math.max(cost.trips, trip) });
      const page = names.splice(0, pageKeys);
      if (
        quirk === "stays in a folder" &&
        !folds &&
        !prefix.endsWith("/") &&
        page.at(-1)?.startsWith(`${prefix}/`)
      )
        names = names.filter((name) => name.startsWith(`${prefix}/`));
      yield { objects: page.filter((name) => !isFolder(name)).map(objectOf), folders: page.filter(isFolder) };
    } while (names.length > 0);
  }
  const store = {
    find: async () => undefined,
    read: async () => new Uint8Array(),
    delimitedPages: (prefix: string) => pages(prefix, true),
    async *list(prefix: string) {
      for await (const { objects } of pages(prefix, false)) yield objects;
    },
  };
  const found: string[][] = [];
  for await (const page of listTree(store, root, isWanted, pageKeys)) found.push(page.map(({ key }) => key));
  return { found, cost };
}

const table = (folders: number, files: number): string[] =>
  Array.from({ length: folders * files }, (_, n) => `t/d=${1000 + (n % folders)}/${n}`);
const foldersOf = (key: string): string[] =>
  Array.from(key.matchAll(/\//g), ({ index }) => key.slice(0, index + 1));

afterEach(() => vi.unstubAllEnvs());

test.each([
  ["a small table", table(5, 3), undefined, 1, 1],
  ["many tiny folders", table(200, 1), undefined, 10, 10],
  ["large folders", table(20, 60), undefined, 62, 7],
  ["a large folder before many tiny ones", [...table(1, 80), ...table(200, 1).slice(1)], undefined, 34, 16],
  ["one of many large folders", table(20, 60), (folder: string) => folder === "t/d=1007/", 5, 5],
  ["files beside unwanted folders", [...table(10, 60), "t/z"], () => false, 2, 2],
])("the cost of listing %s", async (_, keys, isWanted, requests, trips) => {
  expect((await listed(keys, isWanted)).cost).toEqual({ requests, trips });
  vi.stubEnv("FANFOLD_OFF", "folder-listing");
  expect((await listed(keys, isWanted)).cost.trips).toBe(Math.ceil(keys.length / pageKeys));
});

test.each<Quirk>([
  "is regular",
  "ignores delimiters",
  "refuses delimiters",
  "refuses other prefixes",
  "is unsorted",
  "stays in a folder",
])("each wanted key of random trees is listed once if the service %s", async (quirk) => {
  let seed = 1;
  const below = (end: number): number => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed % end;
  };
  const names = ["a", "a-", "a0", "ab", "b", "", "😀", "😁", "\uff21"];
  for (let round = 0; round < (/regular|stays/.test(quirk) ? 50 : 10); round += 1) {
    const [kinds, depth] = [2 + below(8), 2 + below(3)];
    const name = (): string => names[below(kinds)]!;
    const path = (): string =>
      Array.from({ length: below(20) && 1 + below(depth) }, () => `${name()}/`).join("");
    const keys = [
      ...new Set(Array.from({ length: below(700) }, () => `t/${path()}${name()}${below(99) || ""}`)),
    ];
    const unwanted = round % 2 === 0 ? "none" : `/${name()}/`;
    const isWanted = (key: string): boolean => !key.includes(unwanted);
    const { found } = await listed(keys, isWanted, quirk);
    expect(found.flat().filter(isWanted).sort()).toEqual(keys.filter(isWanted).sort());
    // Inputs rely on this to notice an output that may have been replaced between two pages.
    const [shown, entered] = [new Set<string>(), new Set<string>()];
    for (const page of quirk === "is regular" ? found : []) {
      const folders = page.flatMap(foldersOf);
      expect(folders.filter((each) => shown.has(each) && !entered.has(each))).toEqual([]);
      for (const each of folders) shown.add(each);
      for (const each of foldersOf(page.at(-1) ?? "")) entered.add(each);
    }
  }
});

const numbered = (sizeOf: (store: number) => number): string[] =>
  Array.from({ length: 40 }, (_, at) =>
    Array.from({ length: sizeOf(at + 1) }, (_, n) => `t/s=${at + 1}/${n}`),
  ).flat();

test.each(["", "folder-listing"])("a listing that ends early is completed, with '%s' off", async (off) => {
  vi.stubEnv("FANFOLD_OFF", off);
  const keys = [...numbered((store) => (store <= 2 ? 22 : store < 20 ? 5 : 1)), "t/s=2.csv", "t/s=2x"];
  for (const root of ["t/", "t/s=", "t/s=2"]) {
    const { found } = await listed(keys, undefined, "stays in a folder", root);
    expect(new Set(found.flat())).toEqual(new Set(keys.filter((key) => key.startsWith(root))));
  }
});

test("keys in another Unicode spelling are listed", async () => {
  let seed = 7;
  const below = (end: number): number => {
    seed = (seed * 48_271) % 2_147_483_647;
    return seed % end;
  };
  const names = ["a", "cafe", "caf\u00e9", "caf\u00e9s", "caf\u00e8", "\u00e9t\u00e9", "z"];
  for (let round = 0; round < 60; round += 1) {
    const [root, rarity] = [round % 3 === 0 ? "\u00e9/" : "t/", 1 + below(60)];
    const keys = Array.from({ length: 100 + below(500) }, (_, n) =>
      `${root}${names[below(names.length)]}/${n}`.normalize(below(rarity) === 0 ? "NFD" : "NFC"),
    );
    const { found } = await listed(keys, undefined, "normalizes names", root);
    expect(new Set(found.flat())).toEqual(new Set(keys));
  }
});
