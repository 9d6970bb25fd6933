import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestProject } from "vitest/node";

declare module "vitest" {
  interface ProvidedContext {
    runFolder: string;
  }
}

/** Makes the folder for the files that tests share, and for their home folders. A test file cannot remove its home, because no hook runs if all its tests are skipped. */
export function setup(project: TestProject): () => void {
  const runFolder = mkdtempSync(join(tmpdir(), "fanfold-tests-"));
  project.provide("runFolder", runFolder);
  return () => rmSync(runFolder, { recursive: true, force: true, maxRetries: 3 });
}
