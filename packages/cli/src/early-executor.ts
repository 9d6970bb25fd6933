/** Starts the first executor of `fanfold run` on another core, before the command has loaded and parsed its arguments. */
import { startExecutorEarly } from "@fanfold/worker";

// A wrong guess costs only time.
const needsNone = process.argv.some((word) => /^(?:--inline|--runner(?:=.*)?|--help|-h)$/.test(word));
if (!needsNone) startExecutorEarly();
