import { userStack } from "./user-stack.js";

/** V8's additions to `Error`, which a pure package has no types for. */
const errors = Error as {
  stackTraceLimit?: number;
  captureStackTrace?(holder: object, above?: unknown): void;
};

/**
 * The place where the user's code has called Fanfold. V8 notes the frames at once, which is cheap. It formats them, with the
 * source maps that are enabled then, only when a message needs the line.
 */
export class CallSite {
  readonly #holder: { stack?: unknown } = {};

  /**
   * @param frames how many frames are searched for the user's; each one costs time
   * @param above a running function, whose callers those frames are
   */
  constructor(frames: number, above: unknown = CallSite) {
    const limit = errors.stackTraceLimit;
    // An assignment would throw if the built-in objects are frozen.
    Reflect.set(errors, "stackTraceLimit", frames);
    errors.captureStackTrace?.(this.#holder, above);
    Reflect.set(errors, "stackTraceLimit", limit);
  }

  /** The file and line, such as `job.ts:14`; undefined if they are not known. */
  get line(): string | undefined {
    const { stack } = this.#holder;
    // A host's own `Error.prepareStackTrace` may return anything.
    if (typeof stack !== "string") return undefined;
    const frame = /^\s+at (?:.*? \()?(.+):(\d+):\d+\)?$/m.exec(userStack(stack));
    const file = frame === null ? undefined : fileNameOf(frame[1]!);
    return file === undefined || !/^[^:]+\.\w+$/.test(file) || bundleName.test(file)
      ? undefined
      : `${file}:${frame![2]}`;
  }
}

/** Without source maps, a job's frames are in its bundle, which the user never sees. */
const bundleName = /^[0-9a-f]{64}\./;

function fileNameOf(place: string): string {
  if (!place.startsWith("file:")) return place.split(/[/\\]/).at(-1)!;
  const name = place
    .replace(/[?#].*/, "")
    .split("/")
    .at(-1)!;
  try {
    return decodeURIComponent(name);
  } catch {
    return name;
  }
}

/** Puts the line of a call before a message about it, as a compiler does. */
export function atSite(site: CallSite | undefined, message: string): string {
  const line = site?.line;
  return line === undefined ? message : `${line}: ${message}`;
}

/** Undoes `atSite`, for a message that is kept while its line may move. */
export function withoutSite(message: string): string {
  return message.replace(/^[^:"/\n]+\.\w+:\d+: /, "");
}
