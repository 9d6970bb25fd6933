/**
 * Fills in options that the command line omits: from `FANFOLD_*`, then the project's file, then the user's
 * file, then the option's default. Every source goes through the option's own parser, so values have the same
 * syntax everywhere.
 */

import { dirname, resolve } from "node:path";
import { FanfoldError, nearestName } from "@fanfold/job";
import type { Command, Option } from "commander";
import { printWarning } from "../display/print-warning.js";
import { sparkDriverVariable } from "../running/engine-run.js";
import { allSettings, environmentName, type Setting, settingOf } from "./settable.js";
import {
  findProjectFile,
  findUserFile,
  readSettingFile,
  type SettingFile,
  type SettingValue,
} from "./setting-files.js";

/** Where settings come from, apart from the command line. */
export interface SettingSources {
  readonly env: NodeJS.ProcessEnv;
  /** The project's file and then the user's, if they exist. */
  readonly files: readonly SettingFile[];
}

export interface FoundSetting {
  readonly value: unknown;
  /** The name of the variable, or the path of the file. */
  readonly source: string;
}

/** Sets the options that the command line did not specify. @throws `CONFIG_INVALID` */
export async function applySettings(command: Command): Promise<void> {
  const open = command.options.filter((option) => {
    const source = command.getOptionValueSource(option.attributeName());
    return settingOf(option) !== undefined && (source === undefined || source === "default");
  });
  if (open.length === 0) return;
  const sources = await readSources();
  for (const text of misspelledVariables(open, sources.env)) printWarning({ code: "SETUP_PROBLEM", text });
  for (const option of open) {
    const setting = settingOf(option);
    const found = setting === undefined ? undefined : findSetting(setting, sources);
    if (found !== undefined) command.setOptionValueWithSource(option.attributeName(), found.value, "config");
  }
}

/**
 * Returns a warning for each variable that looks like a misspelling of an unset setting. This is not an
 * error, because scripts may have their own variables with the same prefix.
 */
export function misspelledVariables(open: readonly Option[], env: NodeJS.ProcessEnv): readonly string[] {
  const known = new Set(allSettings().map(({ name }) => environmentName(name)));
  const unset = open
    .flatMap((option) => settingOf(option) ?? [])
    .map(({ name }) => environmentName(name))
    .filter((name) => !env[name]);
  const names = Object.fromEntries(unset.map((name) => [name.slice(prefix.length), []]));
  return Object.keys(env)
    .filter((name) => name.startsWith(prefix) && !known.has(name))
    .flatMap((name) => {
      const meant = nearestName(name.slice(prefix.length), names);
      return meant === undefined ? [] : [`${name} is not a setting; did you mean ${prefix}${meant}?`];
    });
}

const prefix = "FANFOLD_";

export async function readSources(
  env: NodeJS.ProcessEnv = process.env,
  cwd: string = process.cwd(),
): Promise<SettingSources> {
  const names = allSettings().map(({ name }) => name);
  // A packed job runs in the same way wherever its driver is, and has no compiler for such a file.
  if (env[sparkDriverVariable] !== undefined) return { env, files: [] };
  const paths = [findProjectFile(cwd), findUserFile(env)].filter((path) => path !== undefined);
  return { env, files: await Promise.all(paths.map((path) => readSettingFile(path, names))) };
}

/**
 * Looks a setting up in the environment and the files. Returns `undefined` if the option's default applies.
 */
export function findSetting(setting: Setting, sources: SettingSources): FoundSetting | undefined {
  const variable = environmentName(setting.name);
  const text = sources.env[variable];
  if (text !== undefined && text !== "") {
    return {
      value: setting.isList ? text.split(",") : parse(setting.option, text, variable),
      source: variable,
    };
  }
  // `FANFOLD_TOKEN` takes precedence over a token file that is named in a settings file.
  if (setting.name === "tokenFile" && sources.env["FANFOLD_TOKEN"]) return undefined;
  for (const { path, values } of sources.files) {
    const given = values.get(setting.name);
    if (given === undefined) continue;
    const located = (value: SettingValue): SettingValue =>
      setting.isPath && !String(value).includes("://") ? resolve(dirname(path), String(value)) : value;
    if (setting.isList) return { value: [given].flat().map((item) => String(located(item))), source: path };
    return { value: parse(setting.option, located(given), `"${setting.name}" in ${path}`), source: path };
  }
  return undefined;
}

function parse(option: Option, value: SettingValue, where: string): unknown {
  if (option.isBoolean() || option.negate) return parseSwitch(value, where);
  const text = typeof value === "object" ? value.join(",") : String(value);
  try {
    return option.parseArg === undefined ? text : option.parseArg(text, undefined as never);
  } catch (cause) {
    throw new FanfoldError(
      "CONFIG_INVALID",
      `${where} is ${JSON.stringify(value)}. ${(cause as Error).message}`,
      {
        cause,
      },
    );
  }
}

function parseSwitch(value: SettingValue, where: string): boolean {
  const text = String(value).toLowerCase();
  if (["true", "1", "yes"].includes(text)) return true;
  if (["false", "0", "no"].includes(text)) return false;
  throw new FanfoldError("CONFIG_INVALID", `${where} must be true or false, not ${JSON.stringify(value)}.`);
}
