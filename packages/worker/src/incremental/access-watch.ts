/**
 * Observes what user code reads by itself: files, variables, services, the clock. It wraps Node's functions for the rest of the
 * process's life. The engine calls the same functions, so the nearest caller outside Node decides whose access it is.
 */
import { createRequire, Module, syncBuiltinESMExports } from "node:module";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { isWrapper, noteModule, noteWrapper } from "./built-ins.js";

/** Each is also the reason that users see for a task that is not cached. */
export type Access =
  | "reads a file"
  | "calls a service"
  | "reads the clock"
  | "uses random numbers"
  | "starts a program"
  | "asks the system"
  | "loads a module";

export interface FileRead {
  readonly method: string;
  readonly given: readonly unknown[];
  /** For a synchronous method: its result, or what it threw. */
  readonly result?: unknown;
}

export interface AccessObserver {
  /** Whether code outside the bundle may be the user's. */
  readonly hasPackages: boolean;
  /** Finding the caller takes microseconds, so it is skipped if nothing would be learned. */
  wants(access: Access): boolean;
  knows(variable: string): boolean;
  saw(access: Access, read?: FileRead): void;
  sawVariable(variable: string): void;
}

type Entry = (...given: never) => unknown;
type Around = (call: () => unknown, given: unknown[], entry: Entry) => unknown;

const fileMethods =
  "readFile open readdir opendir stat lstat statfs exists access readlink realpath glob copyFile cp"
    .split(" ")
    .flatMap((name) => [name, `${name}Sync`])
    .concat("createReadStream", "openAsBlob", "watch", "watchFile");
const randomMethods = /^(?:random|pseudoRandom|getRandom|generate|createECDH|createDiffie)/;

/** All functions of these modules count. */
const modules: Readonly<Record<string, Access>> = {
  http: "calls a service",
  https: "calls a service",
  http2: "calls a service",
  tls: "calls a service",
  dgram: "calls a service",
  dns: "calls a service",
  "dns/promises": "calls a service",
  sqlite: "reads a file",
  wasi: "reads a file",
  child_process: "starts a program",
  cluster: "starts a program",
  worker_threads: "starts a program",
  os: "asks the system",
};

/** Names that stand for more than one environment variable. No variable has `=` in its name. */
const [allNames, workingFolder] = ["=names", "=cwd"];
/** Each executor has its own temporary folder, and Fanfold's switches are in every key. */
const unwatched = /^(?:TMPDIR|TEMP|TMP|FANFOLD_\w+)$/;

const environment = process.env;
const cwd = process.cwd.bind(process);
const load = createRequire(import.meta.url);
const done = new Set<string>();
let observer: AccessObserver | undefined;
/** Node's functions call each other, and observers read files. */
let isInside = false;

export function valueOfVariable(name: string): string | undefined {
  if (name === allNames) return Object.keys(environment).sort().join("=");
  return name === workingFolder ? cwd() : environment[name];
}

/** From now on, accesses are reported to `next`. */
export function observeWith(next: AccessObserver | undefined): void {
  observer = next;
}

/** Wraps what the code may use. A module that it does not name is not even loaded. */
export function watchAccess(code: string, hasPackages: boolean): void {
  const once = (name: string, isUsed: boolean, wrapAll: () => void): void => {
    if (done.has(name) || !(isUsed || hasPackages)) return;
    done.add(name);
    wrapAll();
  };
  once("globals", true, wrapGlobals);
  once("clock", /\bperformance\b/.test(code), () => wrap(performance, "now", "reads the clock"));
  once("random", /\bcrypto\b/.test(code), () => {
    for (const holder of [load("node:crypto"), crypto])
      for (const key in holder) if (randomMethods.test(key)) wrap(holder, key, "uses random numbers");
  });
  once("promises", /\bpromises\b/.test(code), () => wrapFiles(load("node:fs/promises")));
  const quoted = new Set(
    Array.from(code.matchAll(/["'`](?:node:)?([a-z_2/]{2,24})(?=["'`])/g), ([, name]) => name),
  );
  for (const name of new Set([...Module.builtinModules, "sqlite"])) {
    const isRelevant = name in modules || (quoted.has(name) && !unsteadyModule.test(name));
    if (isRelevant) once(`node:${name}`, quoted.has(name), () => watchModule(name));
  }
  syncBuiltinESMExports();
}

/** These print a warning when they are loaded, or change their own members. */
const unsteadyModule =
  /^(?:_|sys$|punycode$|domain$|repl$|trace_events$|process$|module$|console$|constants$)/;

function watchModule(name: string): void {
  if (!Module.isBuiltin(`node:${name}`)) return;
  const module = load(`node:${name}`) as Record<string, unknown>;
  const access = modules[name];
  if (access !== undefined) {
    // Only classes that open something are wrapped, because programs compare and extend the others.
    const keys = Object.keys(module).filter((key) =>
      /^(?:[a-z]|Worker$|DatabaseSync$|WASI$|Resolver$)/.test(key),
    );
    for (const key of keys) wrap(module, key, access);
  }
  noteModule(name, module);
}

function wrapGlobals(): void {
  wrapFiles(load("node:fs"));
  wrap(load("node:net").Socket.prototype, "connect", "calls a service");
  wrap(load("node:child_process").ChildProcess.prototype, "spawn", "starts a program");
  for (const name of ["fetch", "WebSocket"]) wrap(globalThis, name, "calls a service");
  wrap(Math, "random", "uses random numbers");
  wrap(process.hrtime, "bigint", "reads the clock");
  for (const name of ["hrtime", "uptime", "cpuUsage"]) wrap(process, name, "reads the clock");
  wrap(process, "dlopen", "loads a module");
  replace(Module.prototype, "require", (call, [name], entry) => {
    if (!Module.isBuiltin(String(name))) report("loads a module", entry);
    return call();
  });
  replace(process, "cwd", (call, _given, entry) => {
    reportVariable(workingFolder, entry);
    return call();
  });
  wrapDate();
  wrapEnvironment();
}

function wrap(holder: object, key: string, access: Access): void {
  replace(holder, key, (call, _given, entry) => {
    report(access, entry);
    return call();
  });
}

/** A proxy keeps the function's own properties, such as those for `promisify`. */
function replace(holder: object, key: string, around: Around): void {
  const original: unknown = Reflect.get(holder, key);
  if (typeof original !== "function" || isWrapper(original)) return;
  const apply = (_: unknown, receiver: unknown, given: unknown[]): unknown =>
    around(() => Reflect.apply(original, receiver, given), given, apply);
  const construct = (_: unknown, given: unknown[], made: typeof original): object =>
    around(() => Reflect.construct(original, given, made), given, construct) as object;
  const wrapper = new Proxy(original, { apply, construct });
  noteWrapper(wrapper, original);
  const enumerable = Object.prototype.propertyIsEnumerable.call(holder, key);
  Reflect.defineProperty(holder, key, { value: wrapper, enumerable, writable: true, configurable: true });
}

function wrapFiles(holder: object): void {
  for (const method of fileMethods) {
    replace(holder, method, (call, given, entry) => {
      const isWriteOnly = /^open(?:Sync)?$/.test(method) && /^[wa][xs]?$/.test(String(given[1]));
      if (isWriteOnly || !isUsers("reads a file", entry)) return call();
      let result: unknown;
      isInside = true;
      try {
        result = call();
        return result;
      } catch (error) {
        result = error;
        throw error;
      } finally {
        observer?.saw("reads a file", { method, given, result });
        isInside = false;
      }
    });
  }
}

/** Not a proxy, because rows are full of dates. */
function wrapDate(): void {
  const Original = Date;
  wrap(Original, "now", "reads the clock");
  function Watched(...given: unknown[]): unknown {
    if (new.target === undefined || given.length === 0) report("reads the clock", Watched);
    if (new.target === undefined) return Original();
    if (new.target === Watched && given.length === 1) return new Original(given[0] as number);
    return Reflect.construct(Original, given, new.target === Watched ? Original : new.target);
  }
  Object.defineProperties(Watched, Object.getOwnPropertyDescriptors(Original));
  noteWrapper(Watched, Original);
  Object.defineProperty(Original.prototype, "constructor", { value: Watched });
  Object.defineProperty(globalThis, "Date", { value: Watched });
}

function wrapEnvironment(): void {
  const reading = <T>(read: (target: object, key: string | symbol) => T): typeof read =>
    function trap(target, key) {
      if (typeof key === "string") reportVariable(key, trap);
      return read(target, key);
    };
  const ownKeys = (target: object): (string | symbol)[] => {
    reportVariable(allNames, ownKeys);
    return Reflect.ownKeys(target);
  };
  process.env = new Proxy<NodeJS.ProcessEnv>(environment, {
    get: reading(Reflect.get),
    has: reading(Reflect.has),
    getOwnPropertyDescriptor: reading(Reflect.getOwnPropertyDescriptor),
    set: (target, key, value) => Reflect.set(target, key, value),
    ownKeys,
  });
  noteWrapper(process.env, environment);
}

function report(access: Access, entry: Entry): void {
  if (isUsers(access, entry)) observer?.saw(access);
}

function reportVariable(name: string, entry: Entry): void {
  if (observer === undefined || isInside || observer.knows(name) || unwatched.test(name)) return;
  if (isCalledByUser(observer, entry)) observer.sawVariable(name);
}

function isUsers(access: Access, entry: Entry): boolean {
  return observer !== undefined && !isInside && observer.wants(access) && isCalledByUser(observer, entry);
}

const bundleFile = /[\da-f]{64}[^/]*\.mjs\?load=\d+$/;
/** The root of the installed package, or of the checkout. */
const engineRoot = dirname(fileURLToPath(import.meta.resolve("@fanfold/worker/executor"))).replace(
  /packages\/worker\/.*$/,
  "",
);
/** Enough for Node's deepest calls, those of an HTTPS request. */
const framesMax = 20;

/** @param entry the function that the caller has called; its frame and those above it are left out */
function isCalledByUser({ hasPackages }: AccessObserver, entry: Entry): boolean {
  const isOutsideNode = (each: string): boolean => each !== "" && !each.startsWith("node:");
  // Each frame takes time, and the first one mostly decides.
  const file = callersOf(entry, 1).find(isOutsideNode) ?? callersOf(entry, framesMax).find(isOutsideNode);
  if (file === undefined) return false;
  if (bundleFile.test(file)) return true;
  if (!hasPackages || file.includes("lz4-napi")) return false;
  const path = file.startsWith("file:") ? fileURLToPath(file) : file;
  return !["fanfold/", `${engineRoot}packages/`, `${engineRoot}dist/`].some((root) => path.startsWith(root));
}

function callersOf(entry: Entry, frames: number): readonly string[] {
  const { prepareStackTrace, stackTraceLimit } = Error;
  const holder: { stack?: readonly string[] } = {};
  try {
    Error.stackTraceLimit = frames;
    Error.prepareStackTrace = (_, sites) => sites.map((site) => site.getFileName() ?? "");
    Error.captureStackTrace(holder, entry);
    // While an error's stack is being formatted, V8 returns text.
    return Array.isArray(holder.stack) ? holder.stack : [];
  } finally {
    Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  }
}
