/**
 * A simulated process whose real CPU time passes on the virtual clock. While it is busy, its messages and timers
 * wait, as on a machine of its own with one core. So a slow step makes heartbeats late, here as there.
 */
import { SimulatedProcess } from "../machines/simulated-process.js";
import type { World } from "../world/world.js";

export class MeteredProcess extends SimulatedProcess {
  readonly #world: World;
  readonly #onStep: (cpuMs: number) => void;
  #waiting: (() => void)[] = [];
  #next = 0;
  #isBusy = false;

  /** `onStep` gets the CPU time of each event, with the promises that it has resolved. */
  constructor(onStep: (cpuMs: number) => void, ...process: ConstructorParameters<typeof SimulatedProcess>) {
    super(...process);
    this.#world = process[1];
    this.#onStep = onStep;
  }

  override enter(call: () => void): void {
    if (!this.isAlive) return;
    this.#waiting.push(call);
    if (!this.#isBusy) this.#step();
  }

  #step(): void {
    const call = this.#waiting[this.#next++];
    this.#isBusy = call !== undefined && this.isAlive;
    if (call === undefined || !this.isAlive) {
      [this.#waiting, this.#next] = [[], 0];
      return;
    }
    const cpuMsSince = startMeter();
    call();
    // Node runs ticks only when the microtasks are done.
    process.nextTick(() => {
      const cpuMs = cpuMsSince();
      this.#onStep(cpuMs);
      this.#world.after(cpuMs, () => this.#step());
    });
  }
}

/** Reading the CPU time costs more than a usual step, so the wall clock measures steps up to this length. */
const shortStepMs = 1;
let reading = { atMs: Number.NEGATIVE_INFINITY, usage: { user: 0, system: 0 } };

/** Returns a function that gives the CPU time since this call. It may be too high by `shortStepMs`. */
function startMeter(): () => number {
  if (performance.now() - reading.atMs > shortStepMs)
    reading = { usage: process.cpuUsage(), atMs: performance.now() };
  const [{ usage }, startMs] = [reading, performance.now()];
  return () => {
    const elapsedMs = performance.now() - startMs;
    if (elapsedMs <= shortStepMs) return elapsedMs;
    // Other programs of this machine may have run meanwhile.
    const { user, system } = process.cpuUsage(usage);
    return Math.min(elapsedMs, (user + system) / 1_000);
  };
}
