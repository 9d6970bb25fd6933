/**
 * Calls functions that may block in another thread or process. Calls begin in the order in which they were made, so
 * synchronous functions also take effect in that order, whether or not the caller awaits them.
 *
 * Arguments and results are plain data. An argument may also be a function, which is called back while the call lasts.
 */
import { type ErrorReport, FanfoldError } from "@fanfold/job";

export type Remote<Calls> = {
  readonly [Name in keyof Calls]: Calls[Name] extends (...args: infer Args) => infer Result
    ? (...args: Args) => Promise<Awaited<Result>>
    : never;
};

type Callable = (...args: readonly unknown[]) => unknown;

export function remoteOf<Calls>(
  call: (name: string, args: readonly unknown[]) => Promise<unknown>,
): Remote<Calls> {
  return new Proxy({} as Remote<Calls>, {
    get:
      (_target, name: string) =>
      (...args: unknown[]) =>
        call(name, args),
  });
}

/** Runs each call in this thread: at once, or through `around`. */
export function inThisThread<Calls extends object>(
  calls: Calls,
  around = (call: () => Promise<unknown>): Promise<unknown> => call(),
): Remote<Calls> {
  return remoteOf((name, args) => around(async () => (calls as Record<string, Callable>)[name]!(...args)));
}

interface Call {
  readonly type: "call";
  readonly id: number;
  /** A function's name, or a callback's call and position. */
  readonly target: string | readonly [id: number, position: number];
  readonly args: readonly unknown[];
  /** The positions of the arguments that are functions. */
  readonly callbacks: readonly number[];
}

export type CallMessage =
  | Call
  | { readonly type: "returned"; readonly id: number; readonly value: unknown }
  | { readonly type: "failed"; readonly id: number; readonly report: ErrorReport }
  /** Any other error. Cloning would drop its `code`. */
  | { readonly type: "threw"; readonly id: number; readonly message: string; readonly code: unknown };

interface OpenCall {
  readonly args: readonly unknown[];
  resolve(value: unknown): void;
  reject(error: Error): void;
}

/** One end of a channel. It makes calls, and answers those of the other end with `calls`. */
export class CallChannel {
  readonly #send: (message: CallMessage) => void;
  readonly #calls: Readonly<Record<string, Callable>>;
  readonly #open = new Map<number, OpenCall>();
  #made = 0;

  constructor(send: (message: CallMessage) => void, calls: object = {}) {
    this.#send = send;
    this.#calls = calls as Record<string, Callable>;
  }

  call(target: Call["target"], args: readonly unknown[]): Promise<unknown> {
    const id = this.#made++;
    const callbacks = args.flatMap((arg, position) => (typeof arg === "function" ? position : []));
    const plain = args.map((arg) => (typeof arg === "function" ? undefined : arg));
    return new Promise((resolve, reject) => {
      this.#send({ type: "call", id, target, args: plain, callbacks });
      this.#open.set(id, { args, resolve, reject });
    });
  }

  take(message: CallMessage): void {
    if (message.type === "call") return void this.#answer(message);
    const call = this.#open.get(message.id);
    this.#open.delete(message.id);
    if (message.type === "returned") call?.resolve(message.value);
    else if (message.type === "failed") call?.reject(FanfoldError.fromReport(message.report));
    else call?.reject(Object.assign(new Error(message.message), { code: message.code }));
  }

  /** Rejects all open calls, because the other end is gone. */
  fail(error: Error): void {
    for (const { reject } of this.#open.values()) reject(error);
    this.#open.clear();
  }

  async #answer({ id, target, args, callbacks }: Call): Promise<void> {
    const given = args.map((arg, position) =>
      callbacks.includes(position) ? (...own: unknown[]) => this.call([id, position], own) : arg,
    );
    try {
      const value = await (typeof target === "string"
        ? this.#calls[target]!(...given)
        : (this.#open.get(target[0])?.args[target[1]] as Callable | undefined)?.(...given));
      this.#send({ type: "returned", id, value });
    } catch (error) {
      const { message = String(error), code } = (error ?? {}) as Partial<NodeJS.ErrnoException>;
      if (error instanceof FanfoldError) this.#send({ type: "failed", id, report: error.toReport() });
      else this.#send({ type: "threw", id, message, code });
    }
  }
}
