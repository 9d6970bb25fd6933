import { expect, it } from "vitest";
import { startProcess } from "../src/supervisor/start-process.js";

it("stops what a wrapper script has started", async () => {
  const run = startProcess(["sh", "-c", "sh -c 'echo up; sleep 20; echo survived'; true"], {
    onPrinted: () => void run.stop(),
  });
  expect(await run.ended).toEqual({ isDone: false, how: "sh was killed by SIGTERM\nup" });
});
