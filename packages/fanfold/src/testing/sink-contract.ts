/** The contract that every sink must satisfy, whether built-in or custom. */
import { randomUUID } from "node:crypto";
import type { SinkTransaction, TransactionalSink } from "@fanfold/job";
import { broken, type ContractCase, expectEqual } from "./contract.js";

export interface SinkContractOptions<V> {
  readonly sink: TransactionalSink<V>;
  /** At least two values that the sink accepts. */
  readonly values: readonly V[];
  /**
   * Returns the values that other readers see at the sink's destination, in the order of `values`. It must be empty when a
   * case begins.
   */
  readonly visible: () => Promise<readonly V[]> | readonly V[];
  /** Empties the sink's destination. It is called before each case. */
  readonly clear: () => Promise<void> | void;
  /** Parameters of the run. */
  readonly params?: unknown;
}

/**
 * Returns the test cases that every sink must pass, for use with any test runner. They check that each step is idempotent,
 * whichever steps ran before it.
 */
export function sinkContract<V>(options: SinkContractOptions<V>): readonly ContractCase[] {
  return cases.map(({ name, run }) => ({
    name,
    run: async () => {
      await options.clear();
      await run(new TriedSink(options));
    },
  }));
}

interface SinkCase {
  readonly name: string;
  run(tried: TriedSink<unknown>): Promise<void>;
}

const cases: readonly SinkCase[] = [
  {
    name: "prepared values are invisible before the commit, and visible after it",
    run: async (tried) => {
      await tried.check();
      await tried.prepare();
      await tried.expectNothing();
      await tried.commit();
      await tried.expectAll();
    },
  },
  {
    name: "every step is idempotent",
    run: async (tried) => {
      await tried.prepare();
      await tried.prepare();
      await tried.commit();
      await tried.commit();
      await tried.expectAll();
    },
  },
  {
    name: "committed values are not prepared again",
    run: async (tried) => {
      await tried.prepare();
      await tried.commit();
      // A late `prepare` from a worker that was frozen. It may fail or do nothing; its result is ignored.
      await tried.prepare().catch(() => undefined);
      await tried.expectAll();
      await tried.commit();
      await tried.expectAll();
    },
  },
  {
    name: "an abort discards prepared values, and works when nothing was prepared",
    run: async (tried) => {
      await tried.abort();
      const second = tried.another();
      await second.prepare();
      await second.abort();
      await second.abort();
      // A real job never commits after an abort. Here it reveals whether the values are still stored.
      await second.commit().catch(() => undefined);
      await tried.expectNothing();
    },
  },
  {
    name: "an interrupted prepare can be restarted",
    run: async (tried) => {
      if (!(await tried.breakOff())) throw broken("prepare did not fail when its values did");
      await tried.expectNothing();
      await tried.prepare();
      await tried.commit();
      await tried.expectAll();
    },
  },
  {
    name: "two jobs do not interfere with each other",
    run: async (tried) => {
      const other = tried.another();
      await other.prepare();
      await tried.prepare();
      await other.abort();
      await tried.commit();
      await tried.expectAll();
    },
  },
];

class TriedSink<V> {
  readonly #options: SinkContractOptions<V>;
  readonly #transaction: SinkTransaction;

  constructor(options: SinkContractOptions<V>) {
    this.#options = options;
    this.#transaction = { jobId: randomUUID(), jobName: "contract", output: "tried", params: options.params };
  }

  /** The same sink, for another job. */
  another(): TriedSink<V> {
    return new TriedSink(this.#options);
  }

  async check(): Promise<void> {
    await this.#options.sink.check?.(this.#transaction);
  }

  async prepare(): Promise<void> {
    await this.#options.sink.prepare(this.#transaction, this.#options.values.values());
  }

  /** Calls `prepare` with values that throw halfway through. Returns whether it failed. */
  async breakOff(): Promise<boolean> {
    const { sink, values } = this.#options;
    function* half(): Generator<V> {
      yield* values.slice(0, Math.ceil(values.length / 2));
      throw new Error("the values end here");
    }
    try {
      await sink.prepare(this.#transaction, half());
      return false;
    } catch {
      return true;
    }
  }

  async commit(): Promise<void> {
    await this.#options.sink.commit(this.#transaction);
  }

  async abort(): Promise<void> {
    await this.#options.sink.abort(this.#transaction);
  }

  async expectNothing(): Promise<void> {
    expectEqual("the values visible before a commit", await this.#options.visible(), []);
  }

  async expectAll(): Promise<void> {
    expectEqual("the values visible after the commit", await this.#options.visible(), this.#options.values);
  }
}
