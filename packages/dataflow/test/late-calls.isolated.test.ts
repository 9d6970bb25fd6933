import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { setTimeout as pause } from "node:timers/promises";
import type { AnyJob, Emit, JobLog, MapContext } from "@fanfold/job";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { LateCall } from "../src/index.js";
import { base, mapWith } from "./attempt-harness.js";
import { run } from "./small-runs.js";

type Emits = Emit<string, number>;
type Context = MapContext<unknown>;

const records = ["x", "y", "z"];
/** A timer of the test runner may end while a task starts one, which leaves their count the same. */
const inTest = { isInTest: true };
const jobOf = (functions: object): AnyJob => ({ ...base, ...functions }) as unknown as AnyJob;

describe("a promise that nobody awaits", () => {
  test.each([
    [
      "emit",
      (line: string, emit: Emits) => void pause(20).then(() => emit(line, 1)),
      "emit was called after map",
    ],
    [
      "a counter",
      (_line: string, _emit: Emits, { counters }: Context) => void pause(20).then(() => counters.add("seen")),
      "context.counters.add was called after map",
    ],
    [
      "a named output",
      (line: string, _emit: Emits, context: Context) =>
        void pause(20).then(() => context.output("odd").write(line)),
      'context.output("odd").write was called after map',
    ],
  ])("fails the task when it uses %s", async (_what, map, message) => {
    const { error } = await mapWith(jobOf({ map }), records, inTest);
    expect(error).toBeInstanceOf(LateCall);
    expect(error.message).toContain(message);
    expect(error.message).toMatch(
      /had returned \(late-calls\.isolated\.test\.ts:\d+\): is an await missing\?$/,
    );
    expect(error.details).toMatchObject({ retry: "never", task: 4 });
  });

  test("is named where it is emitted itself", async () => {
    const later = async (line: string): Promise<string> => line;
    const asKey = { map: (line: string, emit: Emit<unknown, unknown>) => emit(later(line), 1) };
    expect((await mapWith(jobOf(asKey), records)).error.message).toContain(
      "class Promise: is an await missing?",
    );
    const asValue = { map: (line: string, emit: Emit<unknown, unknown>) => emit(line, later(line)) };
    expect((await mapWith(jobOf(asValue), records)).error.message).toContain(
      "of Promise: is an await missing?",
    );
  });

  test("is named with all functions that may have started it", async () => {
    const setup = ({ counters }: Context): void => void pause(20).then(() => counters.add("begun"));
    const { error } = await mapWith(jobOf({ map: () => undefined, setup }), records, inTest);
    expect(error.message).toContain("was called after setup and map had returned");
  });

  test("is waited for by teardown, which may still emit", async () => {
    const pending: Promise<void>[] = [];
    const functions = {
      map: (line: string, emit: Emits) => pending.push(pause(20).then(() => emit(line, 1))),
      teardown: () => Promise.all(pending),
    };
    const { result } = await mapWith(jobOf(functions), records);
    expect(result?.metrics.pairsEmitted).toBe(3);
  });

  test("does no harm when it does nothing of the task", async () => {
    const timers: NodeJS.Timeout[] = [];
    const map = (line: string, emit: Emits): void => {
      emit(line, 1);
      timers.push(setTimeout(() => expect.unreachable(), 60_000));
    };
    const { result } = await mapWith(jobOf({ map }), records);
    expect(result?.metrics.pairsEmitted).toBe(3);
    for (const timer of timers) clearTimeout(timer);
  });
});

describe("a connection that stays open", () => {
  let server: Server;
  let client: Socket | undefined;

  beforeEach(async () => {
    server = createServer((socket) => socket.on("data", (data) => socket.write(data)));
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  });
  afterEach(() => {
    client?.destroy();
    server.close();
  });

  test("holds no task up", async () => {
    const warnings: string[] = [];
    const log = { warn: (message: string) => warnings.push(message) } as unknown as JobLog;
    const map = async (line: string, emit: Emits): Promise<void> => {
      client ??= connect((server.address() as AddressInfo).port, "127.0.0.1");
      const answer = once(client, "data");
      client.write(line);
      emit(String(await answer), 1);
    };
    for (let task = 0; task < 3; task++) {
      const { result } = await mapWith(jobOf({ map }), records, { log, partitions: 0 });
      expect(result?.metrics.pairsEmitted).toBe(3);
    }
    expect(warnings).toEqual([]);
  });
});

test.each<[string, (...given: never[]) => unknown]>([
  ["a parameter", (_row, _sides, { counters }: Context) => void pause(20).then(() => counters.add("n"))],
  ["rest parameters", (...given: Context[]) => void pause(20).then(() => given[2]!.counters.add("n"))],
])("a step of a pipeline that takes the context as %s fails for a late call", async (_how, late) => {
  const counted = run([1], (rows) => ({ rows: rows.filter(late as () => boolean) }), inTest);
  await expect(counted).rejects.toThrow("is an await missing?");
});
