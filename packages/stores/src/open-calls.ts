/** Notices asynchronous storage calls that do not return. Ages are counted in checks, so that a pause of the whole machine does not count. */
export class OpenCalls {
  /** The oldest call comes first. */
  readonly #open = new Set<{ readonly name: string; readonly since: number }>();
  #checks = 0;

  /** Returns the function to call when the call has ended. @param since the value of `checks` when it began */
  begin(name: string, since: number = this.#checks): () => void {
    const call = { name, since };
    this.#open.add(call);
    return () => void this.#open.delete(call);
  }

  watch<T>(name: string, call: Promise<T>): Promise<T> {
    return call.finally(this.begin(name));
  }

  get checks(): number {
    return this.#checks;
  }

  /** Counts one check, and returns the name of a call that has been open for more than `checksMax`. */
  check(checksMax: number): string | undefined {
    this.#checks += 1;
    for (const { name, since } of this.#open) if (this.#checks - since > checksMax) return name;
    return undefined;
  }
}

/** The calls of this thread. Only the processes of a standalone worker check them. */
export const openCalls: OpenCalls = new OpenCalls();
