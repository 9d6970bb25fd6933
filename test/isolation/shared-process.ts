/** Runs before each test file that shares its process with others. */
import { afterAll, vi } from "vitest";
import { beginWarnings } from "../../packages/formats/src/reader-warning.js";

const variables = { ...process.env };

afterAll(() => {
  beginWarnings();
  vi.useRealTimers().restoreAllMocks().unstubAllGlobals().unstubAllEnvs();
  for (const name of Object.keys(process.env)) delete process.env[name];
  Object.assign(process.env, variables);
});

// The tests' own modules register hooks as they load, so each file needs new ones. The built packages stay loaded.
vi.resetModules();
