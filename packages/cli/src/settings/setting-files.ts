/**
 * Reads the project's `fanfold.config.ts`, searched upwards from the working directory, and the user's own
 * file. A file with an unknown setting is rejected, because a misspelled name would otherwise be silently
 * ignored.
 */
import { existsSync, lstatSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { FanfoldError, nearestName } from "@fanfold/job";
import { makeTemporaryFolder } from "@fanfold/tables";
import { defaultExportOf } from "@fanfold/worker";
import { userFolder } from "../files/user-folders.js";

export type SettingValue = string | number | boolean | readonly string[];

/** One file's settings, by full name (`worker.slots`). */
export interface SettingFile {
  readonly path: string;
  readonly values: ReadonlyMap<string, SettingValue>;
}

const endings = ["ts", "mts", "cts", "js", "mjs", "cjs", "json"] as const;

/** The nearest `fanfold.config.*` at or above `dir`. @throws `CONFIG_INVALID` if a stranger may have left it there */
export function findProjectFile(dir: string): string | undefined {
  for (let at = resolve(dir); ; at = dirname(at)) {
    const found = firstOf(at, "fanfold.config");
    if (found !== undefined && isForeign(found))
      throw invalid(
        found,
        "belongs to another user, and is in a folder that others can write to, so it is not used. " +
          "If you trust it, make yourself its owner, or take that permission from the folder. " +
          "Otherwise, put a fanfold.config.json with {} in your own folder",
      );
    if (found !== undefined || dirname(at) === at) return found;
  }
}

/** A settings file runs as the caller, and chooses the coordinators that get the caller's token. */
function isForeign(path: string): boolean {
  // The owner of a link has chosen its target.
  const [{ uid }, folder, own] = [lstatSync(path), statSync(dirname(path)), process.geteuid?.()];
  if (own === undefined || uid === own || uid === 0) return false;
  // Under a umask of 002, every checkout is writable by its owner's group.
  const othersWrite = uid === folder.uid ? 0o002 : 0o022;
  return (folder.mode & othersWrite) !== 0;
}

export function findUserFile(env: NodeJS.ProcessEnv = process.env): string | undefined {
  return firstOf(userFolder(env), "config");
}

function firstOf(dir: string, stem: string): string | undefined {
  return endings.map((ending) => join(dir, `${stem}.${ending}`)).find((path) => existsSync(path));
}

/** @throws `CONFIG_INVALID` if the file cannot be loaded or contains an unknown setting */
export async function readSettingFile(path: string, names: readonly string[]): Promise<SettingFile> {
  const content = path.endsWith(".json") ? readJson(path) : await loadModule(path);
  return { path, values: flatten(content, path, names) };
}

function readJson(path: string): unknown {
  try {
    return JSON.parse(readFileSync(path, "utf8")) as unknown;
  } catch (cause) {
    throw invalid(path, `cannot be read: ${(cause as Error).message}`, cause);
  }
}

/**
 * Loads a configuration module. It is bundled like a job, so that it can be TypeScript and can import
 * `fanfold` without an installation.
 */
async function loadModule(path: string): Promise<unknown> {
  const { bundleJob } = await import("fanfold");
  try {
    const content = defaultExportOf(await importBundle((await bundleJob(path)).code));
    if (content !== undefined) return content;
  } catch (cause) {
    throw invalid(path, `cannot be loaded: ${(cause as Error).message}`, cause);
  }
  throw invalid(path, "has no default export; it must end with: export default defineConfig({ … })");
}

/** The module removes its own file before anything else, so that none is left if the user's code exits or is interrupted. */
async function importBundle(code: Uint8Array): Promise<{ readonly default?: unknown }> {
  const dir = makeTemporaryFolder("fanfold-config-");
  const bundle = join(dir, "config.mjs");
  // The statement shares the bundle's first line, because an extra line would shift the source map.
  const removal = `import { rmSync as fanfoldRemove } from "node:fs"; fanfoldRemove(${JSON.stringify(dir)}, { recursive: true, force: true });`;
  const hadSourceMaps = process.sourceMapsEnabled === true;
  try {
    writeFileSync(bundle, removal + Buffer.from(code).toString().replace(/^#!/, "//"));
    process.setSourceMapsEnabled(true);
    return (await import(pathToFileURL(bundle).href)) as { readonly default?: unknown };
  } catch (error) {
    // Format the stack while source maps are enabled, so that it names the user's file and line.
    if (error instanceof Error) void error.stack;
    throw error;
  } finally {
    process.setSourceMapsEnabled(hadSourceMaps);
    rmSync(dir, { recursive: true, force: true });
  }
}

/** Flattens sections into dotted names: `{ worker: { slots: 2 } }` becomes `worker.slots`. */
export function flatten(
  content: unknown,
  path: string,
  names: readonly string[],
): ReadonlyMap<string, SettingValue> {
  const values = new Map<string, SettingValue>();
  if (!isObject(content)) throw invalid(path, "does not contain a settings object");
  for (const [name, value] of Object.entries(content)) {
    const isSection = names.some((known) => known.startsWith(`${name}.`));
    if (isSection && isObject(value)) {
      for (const [inner, of] of Object.entries(value)) take(`${name}.${inner}`, of);
    } else take(name, value);
  }
  return values;

  function take(name: string, value: unknown): void {
    if (!names.includes(name)) {
      const sections = names.map((known) => known.replace(/\..*/, ""));
      const others = [...names, ...sections].filter((known) => known !== name);
      const meant = nearestName(name, Object.fromEntries(others.map((known) => [known, []])));
      const hint =
        meant === undefined ? `there are: ${[...names].sort().join(", ")}` : `did you mean "${meant}"?`;
      throw invalid(path, `has "${name}", which is not a setting; ${hint}`);
    }
    if (!isSettingValue(value))
      throw invalid(path, `has a value for "${name}" that is not a string or a number`);
    values.set(name, value);
  }
}

function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function isSettingValue(value: unknown): value is SettingValue {
  if (typeof value === "string" || typeof value === "number" || typeof value === "boolean") return true;
  return Array.isArray(value) && value.every((item) => typeof item === "string");
}

function invalid(path: string, why: string, cause?: unknown): FanfoldError {
  return new FanfoldError(
    "CONFIG_INVALID",
    `${path} ${why}${why.endsWith("?") ? "" : "."}`,
    cause === undefined ? {} : { cause },
  );
}
