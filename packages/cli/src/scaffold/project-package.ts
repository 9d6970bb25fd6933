/** The `package.json` of a new project: how it gets the very Fanfold that made it. */
import { readFileSync } from "node:fs";
import { dirname, isAbsolute, join, relative, resolve } from "node:path";
import { shellWord } from "@fanfold/storage";
import { type ProjectTemplate, runArguments } from "./project-templates.js";

/** What programs and tests in TypeScript need under Node 20, and `tsc`. */
const developmentTools: Readonly<Record<string, string>> = {
  "@types/node": "^20.19.0",
  tsx: "^4.20.0",
  typescript: ">=5.5",
};

/** The text of a `package.json` for a folder of that name. */
export function projectPackage(folder: string, fanfold: string, template: ProjectTemplate): string {
  const content = {
    name: packageName(folder),
    private: true,
    type: "module",
    scripts: {
      start: `fanfold ${runArguments(template, shellWord).join(" ")} --force`,
      test: "tsx --test *.test.ts",
      types: "tsc --noEmit",
    },
    dependencies: { fanfold },
    devDependencies: developmentTools,
  };
  return `${JSON.stringify(content, null, 2)}\n`;
}

/** npm takes lower-case letters, digits, `-`, `_` and `.` that does not stand first. */
function packageName(folder: string): string {
  const name = folder
    .toLowerCase()
    .replaceAll(/[^a-z0-9._-]+/g, "-")
    .replace(/^[-._]+|[-.]+$/g, "");
  return name === "" || name === "fanfold" ? "my-fanfold-jobs" : name;
}

/**
 * What `dependencies` of a project in `target` say for the package at `ownRoot`: the place that npm has installed it
 * from, or else the package's folder.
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

/** What npm has written down about the installed package, where npm has installed it. */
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
