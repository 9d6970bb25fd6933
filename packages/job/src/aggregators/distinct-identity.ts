import { FanfoldError } from "../errors/fanfold-error.js";
import { warnJob } from "../job-warnings.js";
import { isBuiltInValue, isObject } from "../values/built-in-values.js";
import { hiddenStateOf } from "../values/hidden-state.js";
import {
  hasMoreThanFields,
  isInstanceCopy,
  isLiteral,
  lostFieldsOf,
  privateState,
} from "../values/instance-copy.js";
import { identityOf, type OnUnreadable } from "../values/key-order.js";
import { isDateObject } from "../values/realms.js";

const report: OnUnreadable = (className, isBlank) => {
  const advice =
    className === "Promise"
      ? "A function has returned a promise; use mapAsync() for a function that awaits"
      : "Use a field or plain data instead, or give the class a toJSON() with all its state";
  if (isBlank)
    throw new FanfoldError(
      "VALUE_UNSUPPORTED",
      `Cannot compare an instance of ${className}, because its state is hidden. ${advice}`,
    );
  warnJob({
    code: "INSTANCE_AMBIGUOUS",
    text: `An instance of ${className} is compared, but a part of its state is hidden, so different values would count as equal. ${advice}.`,
  });
};

/**
 * Like `identityOf`, for the user's values, which may hold class instances. It warns if a part of their state cannot be read.
 *
 * @throws `VALUE_UNSUPPORTED` if nothing of the value can be read
 */
export function distinctIdentityOf(value: unknown): unknown {
  if (isInstanceCopy(value)) warnOfHiddenState(value);
  return identityOf(value, report);
}

/** Warns if a hash of this row, which reads fields and what `hiddenStateOf` finds, may miss a part of it. */
export function warnOfHiddenState(row: unknown, levels = 3): void {
  if (!isObject(row) || levels === 0 || isDateObject(row)) return;
  if (Array.isArray(row)) warnOfHiddenState(row.at(0), levels - 1);
  else if (isLiteral(row)) {
    for (const name in row) warnOfHiddenState(row[name as never], levels - 1);
  } else if (isInstanceCopy(row)) {
    if (lostFieldsOf(row).includes(privateState)) report("a class with private fields", false);
  } else if (!isBuiltInValue(row)) {
    const state = hiddenStateOf(row);
    if (state?.isComplete === false) report(state.className, false);
    else if (!hasMoreThanFields(row)) warnOfHiddenState({ ...row }, levels);
  }
}
