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
    // CPU time, unlike the wall clock, leaves out the other programs of this machine.
    const before = process.cpuUsage();
    call();
    // Node runs ticks only when the microtasks are done.
    process.nextTick(() => {
      const { user, system } = process.cpuUsage(before);
      const cpuMs = (user + system) / 1_000;
      this.#onStep(cpuMs);
      this.#world.after(cpuMs, () => this.#step());
    });
  }
}
