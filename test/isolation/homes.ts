import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestProject } from "vitest/node";

declare module "vitest" {
  interface ProvidedContext {
    homes: string;
  }
}

/** Makes the folder for the home folders of a run. A test file cannot remove its own, because no hook runs if all its tests are skipped. */
export function setup(project: TestProject): () => void {
  const homes = mkdtempSync(join(tmpdir(), "fanfold-homes-"));
  project.provide("homes", homes);
  return () => rmSync(homes, { recursive: true, force: true, maxRetries: 3 });
}
