/**
 * Loads the user's job in the simulation. The bundle is compiled once, and evaluated again for each simulated
 * executor, so module state lives as long as it would in production. Random numbers and the time come from
 * the simulation: they are the same for the same seed, and differ between attempts. `process` is simulated
 * too. Stack traces name the user's own files and lines.
 */
import { createHash } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { type CallPorts, definitionOf, provideChains } from "@fanfold/dataflow";
import { type AnyJob, type AnyPipeline, FanfoldError, isPipeline } from "@fanfold/job";
import { journalsAt } from "@fanfold/reuse";
import type { Clock } from "@fanfold/transport";
import { defaultExportOf } from "@fanfold/worker";
import type { Bundle } from "fanfold";
import type { OwnSplits } from "../sequential-run.js";
import type { Chance } from "../world/chance.js";
import { simulatedProcessGlobal } from "./process-global.js";

/**
 * This many calls of `Date.now` advance the time by a millisecond, so that code which busy-waits can finish.
 */
const callsPerMs = 16;

/** The number of calls of each nondeterministic function by the job's code. */
export type Impurities = Map<string, number>;

export interface UserSurroundings {
  readonly chance: Chance;
  readonly clock: Clock;
  readonly impurities: Impurities;
  /** Called when the code exits its process. `how` is a description such as "exited with code 1". */
  onExit(how: string): void;
}

type Module = { exports: { default?: unknown } };
type Body = (module: Module, exports: object, require: unknown, ...globals: unknown[]) => void;

const globalNames = ["globalThis", "global", "Date", "Math", "performance", "crypto", "process"] as const;

export class UserCode {
  /**
   * A small placeholder that is sent instead of the bundle. It is the same for all jobs, because a real
   * digest depends on the folder in which the bundle was built.
   */
  readonly token: Uint8Array;
  readonly digest: string;
  readonly jobFile: string;
  /** All runs share the results of async steps, so each row is called once however many seeds there are. */
  readonly calls: CallPorts;
  /** Set when the job is prepared. */
  ownSplits: OwnSplits = [];
  readonly #body: Body;
  readonly #code: Uint8Array;
  readonly #require: NodeJS.Require;

  private constructor(body: Body, { jobFile, code }: Bundle, dir: string) {
    const places = { out: null, localDir: dir, cacheDir: undefined };
    this.calls = { journals: journalsAt({ jobId: "simulated", attempt: "any", ...places }) };
    this.token = Buffer.from("simulated bundle");
    this.jobFile = jobFile;
    this.digest = createHash("sha256").update(this.token).digest("hex");
    this.#body = body;
    this.#code = code;
    this.#require = createRequire(pathToFileURL(jobFile));
  }

  /**
   * Compiles a bundle. It is written to a file in `dir`, because Node applies source maps only to modules
   * loaded from files.
   *
   * @throws `JOB_BUNDLE_FAILED` for code that cannot be simulated: a top-level `await`.
   */
  static async compile(bundle: Bundle, dir: string): Promise<UserCode> {
    const { transform } = await import("esbuild");
    const source = Buffer.from(bundle.code).toString("utf8");
    let code: string;
    let map: string;
    try {
      ({ code, map } = await transform(source, {
        format: "cjs",
        platform: "node",
        target: "node26",
        logLevel: "silent",
        sourcemap: true,
        sourcefile: bundle.jobFile,
      }));
    } catch (cause) {
      const message = `${bundle.jobFile} cannot be simulated: ${(cause as Error).message}`;
      throw new FanfoldError("JOB_BUNDLE_FAILED", message, { cause });
    }
    const parameters = ["module", "exports", "require", ...globalNames].join(", ");
    const inline = `//# sourceMappingURL=data:application/json;base64,${Buffer.from(map).toString("base64")}`;
    mkdirSync(dir, { recursive: true });
    const path = join(dir, "user-code.cjs");
    // The wrapper must stay on the first line, so that the source map's line numbers remain valid.
    writeFileSync(path, `module.exports = (function (${parameters}) {${code}\n});\n${inline}\n`);
    process.setSourceMapsEnabled(true);
    return new UserCode(createRequire(pathToFileURL(path))(path) as Body, bundle, dir);
  }

  /**
   * Evaluates the bundle as a new process would, and returns its job or pipeline. @throws `JOB_LOAD_FAILED`,
   * `JOB_INVALID`, `EXECUTOR_EXITED`
   */
  load(surroundings: UserSurroundings): AnyJob | AnyPipeline {
    const module: Module = { exports: {} };
    provideChains();
    const globals = simulatedGlobals(surroundings);
    try {
      this.#body(
        module,
        module.exports,
        this.#requireFor(globals),
        ...globalNames.map((name) => globals[name]),
      );
    } catch (cause) {
      throw FanfoldError.from(cause, "JOB_LOAD_FAILED");
    }
    const definition = definitionOf(defaultExportOf(module.exports), () => this.#code);
    if (isPipeline(definition)) return definition;
    // Remove the sinks, which write to real systems. Their data goes to the output folder instead, where it
    // can be compared.
    const { sinks: _sinks, ...job } = definition;
    return job;
  }

  #requireFor(globals: Globals): (name: string) => unknown {
    return (name) => {
      const plain = name.replace(/^node:/, "");
      if (plain === "crypto" || plain === "process") return globals[plain];
      // Packages outside of the bundle are imported by their URL.
      return this.#require(name.startsWith("file:") ? fileURLToPath(name) : name) as unknown;
    };
  }
}

type Globals = Readonly<Record<(typeof globalNames)[number], object>>;

function simulatedGlobals({ chance, clock, impurities, onExit }: UserSurroundings): Globals {
  let calls = 0;
  const saw = (name: string): void => {
    impurities.set(name, (impurities.get(name) ?? 0) + 1);
  };
  const now = (): number => {
    calls += 1;
    return Math.floor(calls / callsPerMs);
  };
  const nowMs = (): number => {
    saw("Date");
    return clock.nowMs() + now();
  };
  const globals: Partial<Record<string, object>> = {
    Date: simulatedDate(nowMs),
    Math: withOwn(Math, {
      random: () => {
        saw("Math.random");
        return chance.fraction();
      },
    }),
    performance: withOwn(performance, {
      now: () => {
        saw("performance.now");
        return clock.elapsedMs() + now();
      },
    }),
    crypto: simulatedCrypto(chance, saw),
    process: simulatedProcessGlobal(onExit),
  };
  const whole = withOwn(globalThis, globals);
  return { ...globals, globalThis: whole, global: whole } as Globals;
}

function simulatedDate(nowMs: () => number): object {
  return new Proxy(Date, {
    construct: (target, given, newTarget) =>
      Reflect.construct(target, given.length === 0 ? [nowMs()] : given, newTarget) as object,
    apply: () => new Date(nowMs()).toString(),
    get: (target, name) => (name === "now" ? nowMs : (Reflect.get(target, name) as unknown)),
  });
}

function simulatedCrypto(chance: Chance, saw: (name: string) => void): object {
  const real = createRequire(import.meta.url)("node:crypto") as typeof import("node:crypto");
  const bytes = (count: number): Buffer => {
    saw("crypto's random bytes");
    return chance.bytes(count);
  };
  return withOwn(real, {
    randomBytes: bytes,
    randomUUID: () => {
      const hex = bytes(16).toString("hex");
      return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-4${hex.slice(13, 16)}-8${hex.slice(17, 20)}-${hex.slice(20)}`;
    },
    randomInt: (first: number, second?: number) => {
      saw("crypto's random bytes");
      const [low, high] = second === undefined ? [0, first] : [first, second];
      return low + chance.below(high - low);
    },
    getRandomValues: <T extends ArrayBufferView>(array: T) => {
      new Uint8Array(array.buffer, array.byteOffset, array.byteLength).set(bytes(array.byteLength));
      return array;
    },
  });
}

/** The object with some of its properties replaced. */
function withOwn(object: object, own: Readonly<Record<string, unknown>>): object {
  return new Proxy(object, {
    get: (target, name) => {
      if (typeof name === "string" && Object.hasOwn(own, name)) return own[name];
      const value = Reflect.get(target, name) as unknown;
      return value;
    },
  });
}
