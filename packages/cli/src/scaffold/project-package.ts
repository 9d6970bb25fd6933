/**
 * Writes the `package.json` of a new project, which depends on the same Fanfold installation that created it.
 */
import { readFileSync } from "node:fs";
import { dirname, isAbsolute, join, relative, resolve } from "node:path";
import { shellWord } from "@fanfold/stores";
import { type ProjectTemplate, runArguments } from "./project-templates.js";

/** The packages needed to check the types. */
const developmentTools: Readonly<Record<string, string>> = {
  "@types/node": "^26.0.0",
  typescript: ">=5.8",
};

/** The text of a `package.json` for a folder of that name. */
export function projectPackage(folder: string, fanfold: string, template: ProjectTemplate): string {
  const content = {
    name: packageName(folder),
    private: true,
    type: "module",
    scripts: {
      start: `fanfold ${runArguments(template, shellWord).join(" ")} --force`,
      test: "node --test *.test.ts",
      types: "tsc --noEmit",
    },
    dependencies: { fanfold },
    devDependencies: developmentTools,
  };
  return `${JSON.stringify(content, null, 2)}\n`;
}

/**
 * Converts a folder name to an npm package name: lower-case letters, digits, `-`, `_` and `.`, starting with
 * a letter or digit.
 */
function packageName(folder: string): string {
  const name = folder
    .toLowerCase()
    .replaceAll(/[^a-z0-9._-]+/g, "-")
    .replace(/^[-._]+|[-.]+$/g, "");
  return name === "" || name === "fanfold" ? "my-fanfold-jobs" : name;
}

/**
 * Returns the dependency specifier of Fanfold for a project in `target`: the source from which npm installed
 * the package at `ownRoot`, or else its folder.
 */
export function ownDependency(ownRoot: string, target: string): string {
  const modules = dirname(resolve(ownRoot));
  const { resolved, version } = installedFrom(modules);
  if (resolved?.startsWith("git+")) return resolved;
  if (resolved?.startsWith("http")) return version === undefined ? resolved : `^${version}`;
  const file = resolved?.replace(/^file:/, "");
  const place =
    file === undefined ? resolve(ownRoot) : isAbsolute(file) ? file : resolve(dirname(modules), file);
  return `file:${relative(target, place)}`;
}

interface Installed {
  readonly resolved?: string;
  readonly version?: string;
}

/** Returns npm's lock file entry for the installed package; empty if npm did not install it. */
function installedFrom(modules: string): Installed {
  try {
    const lock = JSON.parse(readFileSync(join(modules, ".package-lock.json"), "utf8")) as {
      readonly packages?: Readonly<Record<string, Installed>>;
    };
    return lock.packages?.["node_modules/fanfold"] ?? {};
  } catch {
    return {};
  }
}
