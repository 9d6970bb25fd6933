import { existsSync } from "node:fs";
import { useBroughtFiles } from "@fanfold/reuse";
import { rootDirOf } from "../sent/sent-list.js";

/** Tells the hashes of code where the files of a bundle are, if it has brought any. */
export function useFilesOf(bundlePath: string): void {
  useBroughtFiles(existsSync(rootDirOf(bundlePath)) ? rootDirOf(bundlePath) : undefined);
}
