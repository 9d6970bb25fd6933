import { readFileSync } from "node:fs";
import { isBuiltin } from "node:module";

/** Returns a bundle without the source map and the attached files, which follow its code. */
export function codeOf(bundlePath: string): string {
  const all = readFileSync(bundlePath);
  const end = all.lastIndexOf("\n//# sourceMappingURL=");
  return all.toString("utf8", 0, end < 0 ? all.length : end);
}

/** Whether a bundle imports anything but Node's own modules. */
export function importsPackages(text: string): boolean {
  const imports = text.matchAll(/^import (?:[^"]*? from )?"([^"]*)"|(?<![\w$.])import\((?:"([^"]*)"\))?/gm);
  return text.includes("\n//# fanfoldPackages=") || [...imports].some(([, a, b]) => !isBuiltin(a ?? b ?? ""));
}
