/**
 * The command's entry point. It parses the arguments, runs the command, and is the only place that exits the
 * process.
 */

import { warningOf } from "@fanfold/job";
import { registerTableKinds } from "@fanfold/worker";
import { printWarning } from "./display/print-warning.js";
import { errorText } from "./error-text.js";
import { ExitError, exitCodeOf } from "./exit-codes.js";
import { createProgram } from "./program.js";

registerTableKinds();

// A closed pipe, as in `fanfold … | head`, is not an error.
process.stdout.on("error", (error: NodeJS.ErrnoException) => {
  if (error.code === "EPIPE") process.exit(0);
  const code = error.code === "ENOSPC" ? "DISK_FULL" : "OUTPUT_UNWRITABLE";
  process.stderr.write(`error ${code}: Standard output cannot be written: ${error.message}.\n`);
  process.exit(1);
});

// If standard error is closed, as after `2>&1 | head`, or its disk is full, the command continues silently.
process.stderr.on("error", () => undefined);

// Signal handlers end the command by throwing. Anything else that arrives here is a bug, and is reported as
// one.
process.on("uncaughtException", (error) => {
  tell(error);
  process.exit(exitCodeOf(error));
});

// Fanfold's warnings get a short form. Those of Node and of the job's packages keep Node's usual form.
const [tellAny] = process.listeners("warning");
process.removeAllListeners("warning");
process.on("warning", (warning) => {
  const { name, code, message: text } = warning as NodeJS.ErrnoException;
  if (name === "FanfoldWarning") printWarning(warningOf({ code, text }));
  else tellAny?.(warning);
});

if (process.argv[2] === "--serve-storage" && process.send !== undefined) void import("./storage-main.js");
else
  createProgram(process.argv[2])
    .parseAsync(process.argv)
    .catch((error: unknown) => {
      tell(error);
      process.exitCode = exitCodeOf(error);
    })
    // Exit explicitly, because a job may have left open handles. Standard output is flushed first.
    .finally(() => process.stdout.write("", () => process.exit()));

function tell(error: unknown): void {
  const isTold = error instanceof ExitError && error.isTold;
  const text = isTold ? "" : errorText(error);
  if (text !== "") process.stderr.write(`${text}\n`);
}
