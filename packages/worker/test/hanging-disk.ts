import { type Disk, DiskCalls } from "../src/disk/disk-calls.js";
import { remoteOf } from "../src/remote-calls.js";

/** A data folder whose calls a test can hold back. */
export class HangingDisk {
  readonly calls: Disk;
  #queue: (() => void)[] | undefined;

  constructor(dir: string) {
    const calls = new DiskCalls(dir);
    this.calls = remoteOf(async (name, args) => {
      if (this.#queue !== undefined) await new Promise<void>((resolve) => this.#queue!.push(resolve));
      return Reflect.apply(calls[name as keyof DiskCalls], calls, args);
    });
  }

  /** Holds all calls until the returned function is called. */
  hang(): () => void {
    const queue: (() => void)[] = [];
    this.#queue = queue;
    return () => {
      this.#queue = undefined;
      for (const resume of queue) resume();
    };
  }
}
