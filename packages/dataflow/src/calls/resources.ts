/**
 * Holds the resources, such as models or connections, that the `open` functions of one job have created in
 * this process.
 */
import { describeThrown, type JobLog, warnJob } from "@fanfold/job";
import type { Step, StepOf } from "@fanfold/planner";

interface Opened {
  /**
   * Identifies the `open` call that created the resource. It differs in another round of a loop, and after a
   * job was resumed with another `open`.
   */
  readonly identity: string;
  readonly resource: unknown;
}

/** The methods that can dispose of a resource. The first one that the resource has is called. */
const disposers = [Symbol.asyncDispose, Symbol.dispose, "dispose", "close", "end"] as const;

export class Resources {
  /**
   * The open resource of each step. All rounds of a loop share one entry, so that a model is not held in
   * memory many times over.
   */
  readonly #opened = new Map<string, Opened>();

  /** @throws the reason of the signal, without waiting for `open` */
  async of(
    { name, round, policy }: StepOf<"mapAsync"> & Pick<Step, "round">,
    log: JobLog,
    signal?: AbortSignal,
  ): Promise<unknown> {
    const { open } = policy;
    if (open === undefined) return undefined;
    const key = round === undefined ? name : name.replace(/#\d+/g, "");
    const identity = `${name}\n${String(open)}`;
    const known = this.#opened.get(key);
    if (known?.identity === identity) return known.resource;
    this.#opened.delete(key);
    await dispose(known?.resource);
    const resource = await unlessAborted(Promise.resolve(open({ log })), signal);
    this.#opened.set(key, { identity, resource });
    return resource;
  }

  /** Disposes of all resources. Never rejects, because the job's results do not depend on it. */
  async dispose(): Promise<void> {
    const opened = [...this.#opened.values()];
    this.#opened.clear();
    await Promise.all(opened.map(({ resource }) => dispose(resource)));
  }
}

/** A resource that arrives after the abort is disposed of. */
function unlessAborted(opening: Promise<unknown>, signal: AbortSignal | undefined): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const abort = (): void => reject(signal!.reason);
    if (signal?.aborted) abort();
    signal?.addEventListener("abort", abort);
    void opening
      .then((resource) => (signal?.aborted ? dispose(resource) : resolve(resource)), reject)
      .finally(() => signal?.removeEventListener("abort", abort));
  });
}

async function dispose(resource: unknown): Promise<void> {
  const methods = Object(resource) as Record<PropertyKey, unknown>;
  try {
    const name = disposers.find((each) => typeof methods[each] === "function");
    if (name !== undefined) await (methods[name] as () => unknown)();
  } catch (thrown) {
    warnJob({
      code: "UPKEEP_INCOMPLETE",
      text: `The result of open could not be disposed of: ${describeThrown(thrown)}`,
    });
  }
}
