/**
 * Checks the option names of the public functions at run time. The compiler cannot do that for plain
 * JavaScript, or for objects that are built dynamically.
 */
import { type AnyOptionNames, checkOptions, withCode } from "@fanfold/job";
import { warnCaller } from "./process-warnings.js";

/** Throws for misspelled options of a call, and warns about other unknown properties. @throws `USAGE`, `DOUBTFUL_RESULT` */
export function checkCall(call: string, given: object, names: AnyOptionNames): void {
  warnCaller(withCode("OPTION_IGNORED", checkOptions(call, given, names, "USAGE")), Object(given));
}
