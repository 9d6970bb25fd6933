/** Runs before each test file. */
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { inject } from "vitest";
import { isolateEnvironment } from "./environment.js";

isolateEnvironment(mkdtempSync(join(inject("runFolder"), "home-")));
