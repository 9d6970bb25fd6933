import { Duplex } from "node:stream";
import { expect, it, vi } from "vitest";
import { PooledExecutor } from "../src/pool/pooled-executor.js";
import { ProfilerPipe } from "../src/pool/profiler-pipe.js";

function profiledAtEndOfJob() {
  const pipe = new Duplex({ read: () => undefined, write: (_line, _encoding, done) => done() });
  const after = vi.fn((_ms: number, _then: () => void) => () => undefined);
  const executor = new PooledExecutor("e", undefined, {
    after,
    every: after,
    nowMs: () => 0,
    elapsedMs: () => 0,
  });
  const profiler = new ProfilerPipe(pipe);
  executor.process = { pid: 1, profiler, kill: () => pipe.destroy() };
  return { pipe, after, recorded: profiler.record(60_000), retired: executor.retire() };
}

it("ends the process of a finished job only after its profile has arrived", async () => {
  const { pipe, recorded, retired } = profiledAtEndOfJob();
  expect(pipe.destroyed).toBe(false);
  pipe.push('{"profile":{"samples":[7]}}\n');
  expect(await recorded).toEqual({ samples: [7] });
  await retired;
  expect(pipe.destroyed).toBe(true);
});

it("ends it anyway if the profiler stays silent", async () => {
  const { after, recorded, retired } = profiledAtEndOfJob();
  for (const [, timeOut] of after.mock.calls) timeOut();
  await expect(recorded).rejects.toMatchObject({ code: "EXECUTOR_EXITED" });
  await retired;
});
