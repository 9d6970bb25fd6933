/** The tasks of a cluster or an engine do not inherit the environment of the command. */
import { withCode } from "@fanfold/job";
import { variablesReadIn } from "@fanfold/planner";
import { warnCaller } from "../process-warnings.js";
import { secretsOf } from "./brought.js";
import type { Prepared, SubmitOptions } from "./submission.js";

/** These describe a machine, so each has its own. */
const ofMachine =
  /^(?:FANFOLD_\w*|HOME|HOSTNAME|LANG|LC_\w+|LOGNAME|PATH|PWD|SHELL|TEMP|TERM|TMP|TMPDIR|USER|USERNAME|USERPROFILE|XDG_\w+)$/;
const namesMax = 100;

/** Names the variables that the job reads and this process has, and lists them for the tasks to check. @internal */
export function withUnsentVariables<P extends Prepared>(prepared: P, options: SubmitOptions): P {
  const sent = secretsOf(options);
  const names = variablesReadIn(new TextDecoder().decode(prepared.bundle.code))
    .filter((name) => process.env[name] && !Object.hasOwn(sent, name) && !ofMachine.test(name))
    .slice(0, namesMax);
  if (names.length === 0) return prepared;
  const texts = names.map(
    (name) =>
      `The job reads ${name}, which is set here, but is not sent with it. To send it, use --secret ${name}.`,
  );
  warnCaller(withCode("VARIABLE_NOT_SENT", texts), options);
  const { spec } = prepared;
  return { ...prepared, spec: { ...spec, options: { ...spec.options, unsentVariables: names } } };
}
