/** The context through which user functions reach the attempt that runs them. */

import type { MapContext, TaskContext } from "@fanfold/job";
import type { RecordPosition } from "@fanfold/records";
import type { ContextField } from "../attempt-settings.js";
import type { Counters } from "../counters.js";
import type { Guard } from "../guard.js";
import type { AttemptOptions } from "./attempt-options.js";
import type { AttemptOutputs } from "./attempt-outputs.js";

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
