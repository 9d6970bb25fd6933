/** The context through which user functions reach the attempt that runs them. */
import { FanfoldError, type MapContext, type TaskContext } from "@fanfold/job";
import type { RecordBatch } from "@fanfold/records";
import { counterNameMax, countersMax } from "@fanfold/records";
import type { LateCalls } from "./late-calls.js";
import type { AttemptOptions, ContextField } from "./task/attempt-options.js";
import type { AttemptOutputs } from "./task/attempt-outputs.js";

/**
 * Records the first error that the framework throws to user code, so that the attempt fails even if user code
 * catches it.
 */
export class Guard {
  hasFailed = false;
  failure: unknown;
  readonly #late: LateCalls | undefined;
  #end: "none" | "returned" | "failed" = "none";

  constructor(late?: LateCalls) {
    this.#late = late;
  }

  /**
   * Runs `action` for a call that user code makes to the function named `call`. An error fails the attempt.
   */
  perform(call: string, action: (given: unknown) => void, given?: unknown): void {
    if (this.#end !== "none") {
      this.refuseLate(call);
      return;
    }
    try {
      action(given);
    } catch (thrown) {
      throw this.fail(thrown);
    }
  }

  /** Runs `action`. An error fails the attempt. */
  run<T>(action: () => T): T {
    try {
      return action();
    } catch (thrown) {
      throw this.fail(thrown);
    }
  }

  fail(thrown: unknown): unknown {
    if (!this.hasFailed) this.failure = thrown;
    this.hasFailed = true;
    return thrown;
  }

  /** Clears the error, after the failed record was rolled back. */
  forgive(): void {
    this.hasFailed = false;
    this.failure = undefined;
  }

  /** Refuses all further calls, because the last user function has returned or the attempt has failed. */
  end(how: "returned" | "failed"): void {
    this.#end = how;
    if (how === "returned") this.#late?.begin(this);
  }

  /**
   * Handles a call that user code makes after its last function has returned, or after the attempt has
   * failed.
   */
  refuseLate(call: string): void {
    if (this.#end === "returned" && this.#late !== undefined) this.#late.refuse(call);
    else throw new FanfoldError("USER_CODE_FAILED", `${call} was called after its task had failed`);
  }

  /** @throws the recorded error, if any */
  check(): void {
    if (this.hasFailed) throw this.failure;
  }
}

export class Counters {
  readonly #values: Map<string, number> = new Map();

  /**
   * @throws `USER_CODE_FAILED` for an invalid name or a number that is not finite, `LIMIT_EXCEEDED` for too
   *   many names
   */
  add(name: string, n = 1): void {
    if (typeof name !== "string" || name === "" || name.length > counterNameMax) {
      throw new FanfoldError(
        "USER_CODE_FAILED",
        `a counter's name must be 1 to ${counterNameMax} characters`,
      );
    }
    // Messages between processes carry counter names as object keys, and `__proto__` would be lost there.
    if (name === "__proto__") {
      throw new FanfoldError("USER_CODE_FAILED", 'a counter cannot be named "__proto__"');
    }
    if (!Number.isFinite(n)) {
      throw new FanfoldError(
        "USER_CODE_FAILED",
        `counter "${name}" can only be incremented by a finite number`,
      );
    }
    const value = this.#values.get(name);
    if (value === undefined && this.#values.size >= countersMax) {
      throw new FanfoldError("LIMIT_EXCEEDED", `more than ${countersMax} counters`);
    }
    this.#values.set(name, (value ?? 0) + n);
  }

  get isEmpty(): boolean {
    return this.#values.size === 0;
  }

  /** Returns the counters as an object, in which every name is an own property. */
  toRecord(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.#values);
  }
}

/** The position of the record that is being mapped. */
export interface RecordPosition {
  batch: RecordBatch | undefined;
  index: number;
}

export interface ContextParts {
  readonly outputs: Pick<AttemptOutputs, "named">;
  readonly counters: Pick<Counters, "add">;
  readonly guard: Guard;
}

export function createTaskContext(options: AttemptOptions, parts: ContextParts): TaskContext<unknown> {
  const { guard, outputs, counters } = parts;
  const handles = new Map<string, { write(value: unknown): void }>();
  const stage = options.stage === "reduce" ? "reduce" : "map";
  return {
    params: options.params,
    counters: { add: (name, n) => guard.perform("context.counters.add", () => counters.add(name, n)) },
    log: options.log,
    signal: options.signal,
    job: watched({ id: options.jobId, name: options.program.jobName }, { id: "job.id" }, options),
    task: watched(
      { stage, index: options.taskIndex, attempt: options.attempt },
      { index: "task.index", attempt: "task.attempt" },
      options,
    ),
    output(name) {
      const known = handles.get(name);
      if (known !== undefined) return known;
      const { write } = guard.run(() => outputs.named(name));
      const call = `context.output("${name}").write`;
      const handle = { write: (value: unknown) => guard.perform(call, write, value) };
      handles.set(name, handle);
      return handle;
    },
  };
}

/** Wraps an object so that reading one of the given fields calls `onContextRead`. */
function watched<const T extends object>(
  object: T,
  fields: { readonly [N in keyof T]?: ContextField },
  { onContextRead }: AttemptOptions,
): T {
  if (onContextRead === undefined) return object;
  for (const [name, field] of Object.entries(fields) as [keyof T, ContextField][]) {
    const value = object[name];
    const get = (): unknown => {
      onContextRead(field);
      return value;
    };
    Object.defineProperty(object, name, { get });
  }
  return object;
}

/** Returns the context of `map`. The offset is computed on demand. */
export function createMapContext(
  options: AttemptOptions,
  parts: ContextParts,
  position: RecordPosition,
): MapContext<unknown> {
  return {
    ...createTaskContext(options, parts),
    split: {
      get path(): string {
        return position.batch?.path ?? "";
      },
      get offset(): number {
        return position.batch?.offsetOf(position.index) ?? 0;
      },
    },
  };
}
