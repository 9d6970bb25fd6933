/** The store of this example: held to what every store must do, and used by a job on several executors. */
import { fileURLToPath } from "node:url";
import type { ObjectStore, StoreDefinition } from "fanfold";
import { storeContract } from "fanfold/testing";
import { describe, expect, it } from "vitest";
import { fanfold, tempFolder } from "../../../../test/harness/fanfold-process.js";

const module = fileURLToPath(new URL("../../folder-store.mjs", import.meta.url));
const env = { SHELF: tempFolder(), FANFOLD_STORES: module };
process.env["SHELF"] = env.SHELF;
const { default: store } = (await import(module)) as { readonly default: StoreDefinition };

describe("the store", () => {
  for (const { name, run } of storeContract({ store, bucket: "tests" })) it(name, run);

  it.each<[string, (whole: ObjectStore) => Partial<ObjectStore>]>([
    [
      "throws for a missing key",
      (whole) => ({ find: async (key) => (await whole.find(key)) ?? Promise.reject(new Error("404")) }),
    ],
    [
      "finds another version than it lists",
      (whole) => ({
        find: async (key) =>
          whole.find(key).then((found) => found && { ...found, version: `"${found.version}"` }),
      }),
    ],
    [
      "hides names with a dot",
      (whole) => ({
        async *list(prefix) {
          for await (const page of whole.list(prefix)) yield page.filter(({ key }) => !key.includes("/."));
        },
      }),
    ],
  ])("would break the contract as one that %s", async (_, changes) => {
    const open = (): ObjectStore =>
      Object.assign(store.open("changed") as ObjectStore, changes(store.open("changed") as ObjectStore));
    const cases = storeContract({ store: { ...store, open }, bucket: "changed" }).slice(0, 3);
    expect((await Promise.allSettled(cases.map(({ run }) => run()))).map(({ status }) => status)).toContain(
      "rejected",
    );
  });

  const books = store.open("books") as ObjectStore;
  const textBelow = async (prefix: string): Promise<string> => {
    let text = "";
    for await (const page of books.list(prefix)) {
      for (const { key, bytes: end, version } of page)
        text += Buffer.from(await books.read(key, { start: 0, end, version })).toString();
    }
    return text;
  };

  it("gives a job its input and takes its output, also in place of an earlier one", async () => {
    const job = fileURLToPath(new URL("../../../word-count/word-count.ts", import.meta.url));
    const count = (...more: readonly string[]): ReturnType<typeof fanfold> =>
      fanfold(["run", job, "shelf://books/in", "--out", "shelf://books/counts", ...more], { env });
    await books.write("in/a.txt", Buffer.from("one two\n"));
    await books.write("in/b.txt", Buffer.from("two three\n"));
    const { stderr, exitCode } = await count();
    expect(exitCode, stderr).toBe(0);
    const counted = async (): Promise<string[]> =>
      (await textBelow("counts/part-")).trim().split("\n").sort();
    expect(await counted()).toEqual(["one\t1", "three\t1", "two\t2"]);
    expect((await count()).stderr).toContain("OUTPUT_EXISTS");
    await books.remove("in/b.txt");
    await count("--force");
    expect(await counted()).toEqual(["one\t1", "two\t1"]);
  });
});
