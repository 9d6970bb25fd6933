/** Ends a run of the tests with what it has left out, so that a green run does not claim more than it has shown. */
import { relative } from "node:path";
import type { Reporter, TestModule } from "vitest/node";

export class SkipSummary implements Reporter {
  readonly #missing = new Set<string>();

  /** `notTested()` runs in another process, often outside any test, so its warning is all that arrives here. */
  onUserConsoleLog({ content }: { readonly content: string }): void {
    for (const [, reason] of content.matchAll(/^NOT TESTED: (.+)$/gm)) this.#missing.add(reason!);
  }

  onTestRunEnd(modules: readonly TestModule[]): void {
    const files = modules
      .map(({ project, moduleId, children }) => ({
        name: relative(project.config.root, moduleId),
        count: [...children.allTests("skipped")].length,
      }))
      .filter(({ count }) => count > 0)
      .sort((a, b) => a.name.localeCompare(b.name));
    if (files.length > 0) console.log(`Skipped tests: ${files.reduce((sum, { count }) => sum + count, 0)}`);
    for (const { name, count } of files) console.log(`${String(count).padStart(8)}  ${name}`);
    if (this.#missing.size === 0) return;
    console.log("Not tested, because a program or a permission is missing:");
    for (const reason of [...this.#missing].sort()) console.log(`  ${reason}`);
    const hasExternal = modules.some(({ project }) => project.name === "external");
    console.log("To install the programs, as root on Debian (CONTRIBUTING.md lists them for other systems):");
    console.log(`  bash .ci/install${hasExternal ? " --all" : ""} && source .ci/environment`);
    this.#missing.clear();
  }
}
