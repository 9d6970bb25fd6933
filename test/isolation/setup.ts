/** Runs before each test file. */
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { inject } from "vitest";
import { isolateEnvironment } from "./environment.js";

const runFolder = inject("runFolder");
isolateEnvironment(mkdtempSync(join(runFolder, "home-")), join(runFolder, "cache"));
