/** The places and the hook of the tests that stop a commit at each of its storage calls. */
import { mkdirSync, symlinkSync } from "node:fs";
import { dirname } from "node:path";
import { isInStore } from "@fanfold/stores";
import { MemoryStore } from "../../../stores/test/memory-store.js";
import { interceptFiles } from "../file-calls.mjs";
import { outInStore, outOnDisk, storeAt } from "../output/places.js";

export const places = {
  NFS: outOnDisk,
  "a link on NFS": () => {
    const out = outOnDisk();
    mkdirSync(`${out}-target`);
    symlinkSync(`${out}-target`, out);
    return out;
  },
  AWS: () => outInStore(),
  "a store without conditions": () => outInStore(new MemoryStore()),
};

/** Calls `before` ahead of each storage call, until the returned function is called. */
export function intercept(out: string, before: () => void): () => void {
  if (!isInStore(out))
    return interceptFiles(dirname(out), (name, _, perform) => {
      const call = () => {
        if (name !== "existsSync") before();
        return perform();
      };
      return name.endsWith("Sync") ? call() : (async () => call())();
    });
  const store = storeAt(out);
  const names = [
    "list",
    "find",
    "read",
    "write",
    "remove",
    "beginUpload",
    "uploadPart",
    "completeUpload",
    "dropUpload",
  ];
  for (const name of names) {
    const own = Reflect.get(store, name).bind(store);
    const call = (...given: unknown[]) => {
      before();
      return own(...given);
    };
    Reflect.set(store, name, name === "list" ? call : async (...given: unknown[]) => call(...given));
  }
  return () => names.map((name) => Reflect.deleteProperty(store, name));
}
