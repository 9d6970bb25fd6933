/** Decides which warnings are shown, and which fail a run. */

import { type ErrorReport, FanfoldError } from "./errors/fanfold-error.js";
import { nearestName, shownOption } from "./errors/option-names.js";
import { withFlags } from "./errors/with-flags.js";
import { retiredAdvice, retiredDoubts } from "./upgrade-codes.js";
import { adviceCodes, doubtCodes, type WarningCode } from "./warning-codes.js";
import type { Warning } from "./warning-list.js";

/** What a run does about its warnings. */
export interface WarningOptions {
  /**
   * Whether the run stops with `DOUBTFUL_RESULT` before its commit if its result may be wrong. With `false`, it only warns. Advice
   * never stops it. Default: true.
   */
  readonly failOnWarnings?: boolean;
  /** The codes that neither stop the run nor are shown. */
  readonly ignoreWarnings?: readonly WarningCode[];
}

export function isIgnored(code: string, { ignoreWarnings }: WarningOptions): boolean {
  return ignoreWarnings?.includes(code as WarningCode) === true;
}

/** A code of a later release counts as a doubt. */
export function isDoubt(code: string): boolean {
  return ![...adviceCodes, ...retiredAdvice].some((each) => each === code);
}

/** Returns the error with which these warnings stop a run, if they do. */
export function refusalOf(
  warnings: readonly Warning[],
  options: WarningOptions,
  stops: (code: string) => boolean = isDoubt,
): ErrorReport | undefined {
  const fails = ({ code }: Warning): boolean => stops(code) && !isIgnored(code, options);
  const first = options.failOnWarnings === false ? undefined : warnings.find(fails);
  if (first === undefined) return undefined;
  const { code, text } = first;
  return {
    code: "DOUBTFUL_RESULT",
    message: withFlags`${text}\nIf the result is right as it is, add ${code} to --ignore-warning.`,
    details: { warningCode: code, retry: "never" },
  };
}

/** @throws `DOUBTFUL_RESULT` */
export function checkWarnings(warnings: readonly Warning[], options: WarningOptions): void {
  const refusal = refusalOf(warnings, options);
  if (refusal !== undefined) throw FanfoldError.fromReport(refusal);
}

/** @throws `USAGE` for a code that does not exist */
export function checkedCodes(given: unknown): readonly WarningCode[] {
  if (!Array.isArray(given))
    throw new FanfoldError("USAGE", `ignoreWarnings must be a list of codes, not ${shownOption(given)}.`);
  const all = [...doubtCodes, ...adviceCodes];
  for (const code of given) {
    if ([...all, ...retiredDoubts, ...retiredAdvice].includes(code)) continue;
    const meant =
      nearestName(String(code), Object.fromEntries(all.map((each) => [each, []]))) ??
      all.find((each) => each.split("_").includes(String(code).toUpperCase().split(/[_-]/)[0]!));
    const advice =
      meant === undefined ? "The manual lists the codes in warnings.md." : `Did you mean ${meant}?`;
    throw new FanfoldError("USAGE", `${shownOption(code)} is not the code of a warning. ${advice}`);
  }
  return [...new Set<WarningCode>(given)];
}
