/** Holds one storage call of the simulated workers, or slows all of them. */

import { existsSync, readdirSync, utimesSync } from "node:fs";
import { join } from "node:path";
import { OpenCalls } from "@fanfold/stores";
import { type Clock, pause } from "@fanfold/transport";
import { type FitnessSources, hangCheckMs, hangChecksMax } from "@fanfold/worker";
import type { World } from "../world/world.js";
import type { SimulatedProcess } from "./simulated-process.js";

/** `forever` and `late` hit one call. `slow` makes every call on a job's storage take so long that it counts as hanging. */
export type HangKind = "forever" | "late" | "slow";

/** Longer than a job waits for a silent holder of a lock. */
const lateMs = 90_000;
const slowMs = 45_000;

export class HeldCalls {
  readonly #world: World;
  readonly #kind: HangKind;
  readonly #sources = new Map<SimulatedProcess, FitnessSources>();
  #callsLeft = Number.POSITIVE_INFINITY;
  held: { readonly host: string; readonly call: string; readonly atMs: number; release(): void } | undefined;

  constructor(world: World, kind: HangKind) {
    this.#world = world;
    this.#kind = kind;
  }

  /** Chooses the call by its number from now. */
  choose(call: number): void {
    this.#callsLeft = call;
  }

  fitnessOf(daemon: SimulatedProcess): FitnessSources {
    const sources = this.#sources.get(daemon) ?? {
      calls: new OpenCalls(),
      processes: new Map(),
      isInstalled: async () => true,
    };
    this.#sources.set(daemon, sources);
    return sources;
  }

  /** Returns a promise if the call must wait for it. */
  delay(daemon: SimulatedProcess, call: string): Promise<void> | undefined {
    const wait = this.#wait(daemon, call);
    return wait && this.fitnessOf(daemon).calls.watch(call, wait);
  }

  /** Like `delay`, for an executor, which reports a hang itself. */
  delayTask(daemon: SimulatedProcess, executor: SimulatedProcess, pid: number): Promise<void> | undefined {
    const wait = this.#wait(daemon, "task");
    if (wait === undefined) return undefined;
    const [{ processes }, hang] = [this.fitnessOf(daemon), { call: "task", hasExited: false }];
    const cancel = executor.surroundings.clock.after(hangCheckMs * (hangChecksMax + 1), () =>
      processes.set(pid, hang),
    );
    executor.onEnd(() => Object.assign(hang, { hasExited: true }));
    return wait.then(async () => {
      await pause(executor.surroundings.clock, 0);
      cancel();
      processes.delete(pid);
    });
  }

  /** Returns the calls of one thread. One that is held blocks those after it. */
  inThread<Calls extends object>(daemon: SimulatedProcess, thread: "disk" | "storage", calls: Calls): Calls {
    let blocked: Promise<void> | undefined;
    const call = async (name: string, args: unknown[]): Promise<unknown> => {
      if (thread === "storage" || this.#kind !== "slow")
        blocked ??= this.delay(daemon, `${thread} ${name}`)?.then(() => {
          blocked = undefined;
        });
      if (blocked !== undefined) await blocked;
      return Reflect.apply(Reflect.get(calls, name) as () => unknown, calls, args);
    };
    return new Proxy({} as Calls, {
      get:
        (_, name: string) =>
        (...args: unknown[]) =>
          call(name, args),
    });
  }

  /** Runs work in real time that awaits `afterStep`. Virtual time goes on while it is held there. */
  async inSteps<T>(
    daemon: SimulatedProcess,
    work: (afterStep: (step: string) => unknown) => Promise<T>,
  ): Promise<T> {
    let result!: Promise<T>;
    await this.#world.work(
      () =>
        new Promise<unknown>((yieldTime) => {
          result = work((step) => {
            const wait =
              this.#kind !== "slow" && awaitedSteps.test(step)
                ? this.delay(daemon, `after ${step}`)
                : undefined;
            if (wait !== undefined) yieldTime(undefined);
            return wait?.then(() => void this.#world.work(() => result));
          });
          result.then(yieldTime, yieldTime);
        }),
    );
    return result;
  }

  #wait({ host, surroundings }: SimulatedProcess, call: string): Promise<void> | undefined {
    if (this.#kind === "slow") return pause(surroundings.clock, slowMs);
    if (--this.#callsLeft !== 0) return undefined;
    this.#world.note(`${host} hangs in ${call}`);
    return new Promise((release) => {
      this.held = { host, call, atMs: this.#world.nowMs, release };
      if (this.#kind === "late") this.#world.after(lateMs, release);
    });
  }
}

/** The steps of a table's update. */
const awaitedSteps =
  /^(?:announce|add the files|commit the update|remove the old files|remove staging|remove the pending manifest)$/;

/** Spends a job's wait for the lock in virtual time, because the lock itself counts real time. After a minute, it makes the lock look old. */
export async function awaitLock(
  { out, jobId }: { readonly out: string | null; readonly jobId: string },
  clock: Clock,
): Promise<void> {
  const lock = join(out!, ".fanfold-lock");
  const holders = (): string[] =>
    existsSync(lock) ? readdirSync(lock).filter((name) => name !== jobId) : [];
  for (let seconds = 0; seconds < 60 && holders().length > 0; seconds += 1) await pause(clock, 1_000);
  for (const name of holders()) utimesSync(join(lock, name), 1, 1);
}
