/** Tests compare Fanfold with other programs. A laptop may lack some of them, but a run of CI without one would prove less than it claims. */
import { env } from "node:process";

const isRequired = !["", "0", "false"].includes(env["CI"] ?? "") && env["FANFOLD_ORACLES"] !== "optional";

/** Reports that a missing program or permission leaves something untested. With `CI` set, it throws, so that the test or its file fails. */
export function notTested(whatAndWhy: string): void {
  const message = `NOT TESTED: ${whatAndWhy}`;
  if (isRequired)
    throw new Error(
      `${message}\nThis is an error because CI is set. .ci/install installs what the tests need.`,
    );
  console.warn(message);
}
