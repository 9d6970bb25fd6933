/**
 * Gives the present values of the things that a cached result can depend on by name: environment variables, and
 * pseudo-variables. Those begin with `=`, which the name of a real variable never contains.
 */
import { createRequire } from "node:module";
import { withoutTempFolder } from "./temp-folder.js";

/** The list of the names of all environment variables. */
export const allNames = "=names";
export const workingFolder = "=cwd";
const modulePrefix = "=module ";

/** The real environment, whose reads are not observed. */
export const environment: NodeJS.ProcessEnv = process.env;
const cwd = process.cwd.bind(process);

/** Returns the pseudo-variable for the file that `require(name)` finds from the file `from`. It is unset if there is none. */
export function moduleVariable(name: string, from: string): string {
  return modulePrefix + JSON.stringify([name, from]);
}

export function valueOfVariable(name: string): string | undefined {
  if (name === allNames) return Object.keys(environment).sort().join("=");
  if (name === workingFolder) return cwd();
  if (name.startsWith(modulePrefix))
    return fileOfModule(...(JSON.parse(name.slice(modulePrefix.length)) as [string, string]));
  const value = environment[name];
  return typeof value === "string" ? withoutTempFolder(value) : undefined;
}

/** Returns `undefined` only if the module is not installed. */
export function fileOfModule(name: string, from: string): string | undefined {
  try {
    return createRequire(from).resolve(name);
  } catch (error) {
    const { code = "unknown" } = error as NodeJS.ErrnoException;
    return code === "MODULE_NOT_FOUND" ? undefined : code;
  }
}
