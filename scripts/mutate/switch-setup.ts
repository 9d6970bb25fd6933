/** Runs before each test file of a trial. It turns a mutant on, and notes which mutants the file reaches. */
import { afterAll, beforeAll, inject } from "vitest";

declare module "vitest" {
  interface ProvidedContext {
    trial: { readonly mutant: string | undefined };
  }
  interface TaskMeta {
    reached?: { readonly whileLoading: string[]; readonly inTests: string[] };
  }
}

/** The global object of StrykerJS's switches. */
interface Switches {
  activeMutant?: string | undefined;
  currentTestId?: string | undefined;
  mutantCoverage?: { readonly static: object; readonly perTest: Record<string, object> };
}

const globals = globalThis as { __stryker__?: Switches };
globals.__stryker__ ??= {};
const switches = globals.__stryker__;
switches.activeMutant = inject("trial").mutant;

// biome-ignore lint/correctness/noEmptyPattern: Vitest requires a pattern here
beforeAll(({}, file) => {
  switches.currentTestId = file.id;
});

// biome-ignore lint/correctness/noEmptyPattern: Vitest requires a pattern here
afterAll(({}, file) => {
  switches.currentTestId = undefined;
  file.meta.reached = {
    whileLoading: Object.keys(switches.mutantCoverage?.static ?? {}),
    inTests: Object.keys(switches.mutantCoverage?.perTest[file.id] ?? {}),
  };
});
