import { FanfoldError } from "../errors/fanfold-error.js";
import { warnJob } from "../errors/job-warnings.js";
import { comparedForm, isInstanceCopy } from "../values/instance-copy.js";
import { identityOf, type OnUnreadable } from "../values/key-order.js";

const report: OnUnreadable = (className, isBlank) => {
  const advice =
    className === "Promise"
      ? "A function has returned a promise; use mapAsync() for a function that awaits"
      : "Use a field or plain data instead, or give the class a toJSON()";
  if (isBlank)
    throw new FanfoldError(
      "VALUE_UNSUPPORTED",
      `Cannot compare an instance of ${className}, because its state is hidden. ${advice}`,
    );
  warnJob(
    `Values that differ only in the hidden state of an instance of ${className} count as equal. ${advice}.`,
  );
};

/**
 * Like `identityOf`, for the user's values, which may hold class instances. It warns if a part of their state cannot be read.
 *
 * @throws `VALUE_UNSUPPORTED` if nothing of the value can be read
 */
export function distinctIdentityOf(value: unknown): unknown {
  return identityOf(isInstanceCopy(value) ? comparedForm(value) : value, report);
}
