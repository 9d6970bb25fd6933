/** The process that `supervise` starts: runs one submission, and cancels it when the client asks or is gone. */
import { SubmissionRun } from "./submission-run.js";
import type { SupervisorMessage } from "./supervise.js";

let run: SubmissionRun | undefined;
const stop = (): void => void run?.stop();

process.on("disconnect", stop);
process.on("message", (message: SupervisorMessage) => {
  if (message === "stop") stop();
  else if (process.connected) {
    run = new SubmissionRun(message, (line) => process.send?.(line, () => undefined));
    process.on("SIGTERM", stop);
    void run.ended.then((end) => process.send?.(end, () => process.exit(0)));
  }
});
