/**
 * Tells a daemon of a storage call that hangs in one of its processes. A blocked thread cannot do that, so it notes its calls in
 * shared memory, and another thread reports them: as a line with the call's name, and an empty line once it has returned.
 */
import { writeSync } from "node:fs";

export const hangCheckMs = 2_000;
/** A call that takes more checks than this counts as hanging. Another worker then has time to take over within a minute. */
export const hangChecksMax = 9;
/** The file descriptor of the reports. */
export const hangFd = 4;

const nameBytesMax = 400;

/** The calls of one thread, in memory that two threads share. */
export class CallNotes {
  readonly buffer: SharedArrayBuffer;
  /** The number of synchronous calls that have begun or ended, and the lengths of the two names. */
  readonly #numbers: Int32Array;
  readonly #names: Buffer;

  constructor(buffer: SharedArrayBuffer = new SharedArrayBuffer(12 + 2 * nameBytesMax)) {
    this.buffer = buffer;
    this.#numbers = new Int32Array(buffer, 0, 3);
    this.#names = Buffer.from(buffer, 12);
  }

  /** Notes the synchronous call that runs now; the empty name for none. */
  noteBlocking(name: string): void {
    this.#write(0, name);
    Atomics.add(this.#numbers, 0, 1);
  }

  /** Notes an asynchronous call that hangs; the empty name for none. */
  noteOverdue(name: string): void {
    this.#write(1, name);
  }

  /** Returns the check that the other thread makes every `hangCheckMs`. It gives the name of a hanging call, or an empty one. */
  checker(): () => string {
    let [seen, checks] = [0, 0];
    return () => {
      const count = Atomics.load(this.#numbers, 0);
      [seen, checks] = [count, count === seen ? checks + 1 : 1];
      return (checks > hangChecksMax && this.#read(0)) || this.#read(1);
    };
  }

  #write(place: number, name: string): void {
    const bytes = name === "" ? 0 : this.#names.write(name, place * nameBytesMax, nameBytesMax);
    Atomics.store(this.#numbers, 1 + place, bytes);
  }

  #read(place: number): string {
    const start = place * nameBytesMax;
    return this.#names.toString("utf8", start, start + Atomics.load(this.#numbers, 1 + place));
  }
}

export function reportHangs(buffer: SharedArrayBuffer): void {
  const check = new CallNotes(buffer).checker();
  let reported = "";
  setInterval(() => {
    const name = check().replaceAll(/[\r\n]/g, " ");
    if (name !== reported) writeSync(hangFd, `${name}\n`);
    reported = name;
  }, hangCheckMs);
}
