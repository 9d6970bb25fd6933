/** Starts the first executor of `fanfold run` on another core, before the command has loaded and parsed its arguments. */
import { startExecutorEarly } from "@fanfold/worker";

// Guess from the raw arguments whether an executor is needed. A wrong guess costs only time.
const needsNone = process.argv.some((word) => /^(?:--inline|--runner(?:=.*)?|--help|-h)$/.test(word));
try {
  if (!needsNone) startExecutorEarly();
} catch {
  // The command starts the executor again, and can then report the error properly.
}
