/**
 * Takes CPU profiles of an executor's main thread. It is a thread of its own because the main thread reads no messages
 * while user code is in a loop, and the only signal that interrupts such a loop opens a debugging port.
 *
 * It sleeps on a pipe to the daemon. A line with a number starts a profile of that many milliseconds, and any other
 * line ends it early. The answer is one line of JSON: `{ profile }` or `{ error }`.
 * The same thread reports hanging storage calls, also in the processes that take no profiles.
 */
import type { Profiler } from "node:inspector";
import { Socket } from "node:net";
import { setFlagsFromString } from "node:v8";
import { workerData } from "node:worker_threads";
import { reportHangs } from "../hang-reports.js";
import type { SideThreadData } from "../watched-files.js";
import { compactProfile } from "./compact-profile.js";
import { frameResolver } from "./profile-frames.js";

/** The maximum number of samples in a profile. A longer profile takes fewer samples per second. */
const samplesMax = 5_000;
const intervalUsMin = 1_000;

const { calls, profiler } = workerData as SideThreadData;
reportHangs(calls);
const pipe = profiler && new Socket({ fd: profiler.fd });
let endEarly: (() => void) | undefined;
let rest = "";

pipe?.on("error", () => pipe.destroy());
pipe?.on("data", (chunk: Buffer) => {
  const lines = `${rest}${chunk.toString("latin1")}`.split("\n");
  rest = lines.pop() ?? "";
  for (const line of lines) {
    if (/^\d+$/.test(line)) void answer(Number(line));
    else endEarly?.();
  }
});

async function answer(durationMs: number): Promise<void> {
  const result = await record(durationMs).catch((error: unknown) => ({ error: String(error) }));
  pipe?.write(`${JSON.stringify(result)}\n`);
}

async function record(durationMs: number): Promise<object> {
  const ended = new Promise<void>((resolve) => {
    endEarly = resolve;
  });
  const { Session } = await import("node:inspector/promises");
  const session = new Session();
  session.connectToMainThread();
  // Runs a profiler command and makes V8 recompile the code afterwards. V8 cannot name a loop that it
  // optimised before the profile began, and code that it compiles during a profile is slow. Turning on call
  // counts (precise coverage) around the command discards all optimised code.
  const recompiling = async (command: string): Promise<unknown> => {
    const [, result] = await Promise.all([
      session.post("Profiler.startPreciseCoverage", { callCount: true }),
      session.post(command),
      session.post("Profiler.stopPreciseCoverage"),
    ]);
    return result;
  };
  let timer: NodeJS.Timeout | undefined;
  try {
    await session.post("Profiler.enable");
    const interval = Math.max(intervalUsMin, Math.ceil((durationMs * 1_000) / samplesMax));
    await session.post("Profiler.setSamplingInterval", { interval });
    // Turn off inlining, because the time of a user's function that is inlined into a generated loop would be
    // charged to Fanfold.
    setInlining(false);
    await recompiling("Profiler.start");
    timer = setTimeout(() => endEarly?.(), durationMs);
    await ended;
    setInlining(true);
    const { profile } = (await recompiling("Profiler.stop")) as Profiler.StopReturnType;
    return { profile: compactProfile(profile, await frameResolver(profiler!.ownRoot)) };
  } finally {
    clearTimeout(timer);
    setInlining(true);
    session.disconnect();
  }
}

/** V8 has two optimizing compilers. */
function setInlining(isOn: boolean): void {
  for (const compiler of ["turbo", "maglev"])
    setFlagsFromString(`--${isOn ? "" : "no-"}${compiler}-inlining`);
}
