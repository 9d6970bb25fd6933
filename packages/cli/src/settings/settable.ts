/**
 * Marks options that can also be set by `FANFOLD_*`, the project's `fanfold.config.ts` or the user's file.
 * Options that apply to a single call, such as `--force` and `--out`, are not settable.
 */
import type { Option } from "commander";

export interface Setting {
  /** Its name in configuration files, such as `splitSize` or `worker.slots`. */
  readonly name: string;
  readonly option: Option;
  /** Whether the value is a path. A relative path in a file is resolved against that file's folder. */
  readonly isPath: boolean;
  /** Whether the setting is a list, and the option takes one of its items at a time. */
  readonly isList: boolean;
  /** The default, if the command applies it itself because it must know whether the option was given. */
  readonly fallback: unknown;
}

const byOption = new Map<Option, Setting>();

/**
 * Makes an option settable. `section` names the daemon, for an option that only one daemon has. `list` is the name of
 * the setting that has all values of a repeated option.
 */
export function settable(
  option: Option,
  about: {
    readonly section?: "coordinator" | "worker";
    readonly isPath?: boolean;
    readonly list?: string;
    readonly fallback?: unknown;
  } = {},
): Option {
  const own = about.list ?? option.attributeName();
  const name = about.section === undefined ? own : `${about.section}.${own}`;
  byOption.set(option, {
    name,
    option,
    isPath: about.isPath ?? false,
    isList: about.list !== undefined,
    fallback: about.fallback,
  });
  return option;
}

export function settingOf(option: Option): Setting | undefined {
  return byOption.get(option);
}

export function allSettings(): readonly Setting[] {
  return [...byOption.values()];
}

/** Returns a setting's environment variable: `FANFOLD_WORKER_DATA_DIR` for `worker.dataDir`. */
export function environmentName(setting: string): string {
  const words = setting.replace(/[A-Z]/g, (letter) => `_${letter}`).replaceAll(".", "_");
  return `FANFOLD_${words.toUpperCase()}`;
}
