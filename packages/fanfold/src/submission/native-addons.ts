/** Finds the native addons of a package, and what they were compiled for. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** The folders that are not part of a package. */
export const leftOut: readonly string[] = ["node_modules", ".git"];

/** Returns the paths of a package's native addons, relative to its folder. */
export function addonsIn(folder: string, below = ""): string[] {
  return readdirSync(join(folder, below), { withFileTypes: true }).flatMap((entry) => {
    const path = join(below, entry.name);
    if (entry.isDirectory()) return leftOut.includes(path) ? [] : addonsIn(folder, path);
    return path.endsWith(".node") ? path : [];
  });
}

/** Prebuilt addons have their platform in their path, as in `prebuilds/linux-x64/a.node`. */
export function isPrebuiltFor(platform: string, addon: string): boolean {
  return platform.split("-", 2).every((part) => addon.includes(part));
}

/** Returns the `NODE_MODULE_VERSION` that an addon needs; undefined if it uses Node-API, which all versions of Node load. */
export function abiOf(folder: string, addon: string): string | undefined {
  if (!existsSync(join(folder, addon))) return undefined;
  const bytes = readFileSync(join(folder, addon));
  // The macros of node.h either export a symbol with the version, or call `node_module_register`.
  const symbol = "node_register_module_v";
  const at = bytes.indexOf(symbol);
  if (at >= 0) return /\d+/.exec(bytes.toString("latin1", at, at + symbol.length + 4))?.[0];
  if (!bytes.includes("node_module_register")) return undefined;
  return /(?:abi|node-v?)(\d{2,3})\b/.exec(addon)?.[1] ?? process.versions.modules;
}
