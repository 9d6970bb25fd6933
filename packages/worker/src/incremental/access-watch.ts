/**
 * Observes what user code reads by itself: files, environment variables, services and the clock. It wraps
 * Node's functions for the rest of the process's life. Fanfold calls the same functions, so an access counts
 * as the user's only if the nearest caller outside Node is user code.
 */
import { createRequire, Module, syncBuiltinESMExports } from "node:module";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { isWrapper, noteModule, noteWrapper } from "./built-ins.js";

/**
 * The kinds of outside access that user code can make. Each text is also shown to users as the reason why a
 * task is not cached.
 */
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
  /** Whether the job imports external packages, so that code outside its bundle may be user code too. */
  readonly hasPackages: boolean;
  /**
   * Returns whether an access of this kind would tell the observer anything new. If not, the search for its
   * caller, which takes microseconds, is skipped.
   */
  wants(access: Access): boolean;
  knows(variable: string): boolean;
  saw(access: Access, read?: FileRead): void;
  sawVariable(variable: string): void;
}

type Entry = (...given: never) => unknown;
type Around = (call: () => unknown, given: unknown[], entry: Entry) => unknown;

/**
 * The members of `node:fs` that cannot read a path: they write, use an open file, or describe results. All others
 * count as reads, including those that later versions of Node add.
 */
const nonReading = [
  /^(?:write|append|mk|rm|un|rename|truncate|(?:sym)?link|l?ch(?:mod|own)|l?utimes)|(?:Write|Utf8)Stream$/,
  /^(?:readv?|close|f(?:stat|(?:data)?sync|truncate|chmod|chown|utimes))(?:Sync)?$/,
  /^(?:Dir|Dirent|Stats|promises)$|_/,
];
const randomMethods = /^(?:random|pseudoRandom|getRandom|generate|createECDH|createDiffie)/;

/** Node modules in which a call of any function counts as an access, with the kind of that access. */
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

/**
 * Pseudo-variables for the list of all environment variable names, and for the working directory. They cannot
 * collide with a real variable, whose name never contains `=`.
 */
const [allNames, workingFolder] = ["=names", "=cwd"];
/**
 * Environment variables whose reads are ignored. Each executor has its own temporary folder, and Fanfold's
 * switches are already part of every task's cache key.
 */
const unwatched = /^(?:TMPDIR|TEMP|TMP|FANFOLD_\w+)$/;

const environment = process.env;
const cwd = process.cwd.bind(process);
const load = createRequire(import.meta.url);
const done = new Set<string>();
let observer: AccessObserver | undefined;
/**
 * Set during an observed file call, so that nested calls are not reported. Node's functions call each other,
 * and observers read files themselves.
 */
let isInside = false;

export function valueOfVariable(name: string): string | undefined {
  if (name === allNames) return Object.keys(environment).sort().join("=");
  return name === workingFolder ? cwd() : environment[name];
}

/** From now on, accesses are reported to `next`. */
export function observeWith(next: AccessObserver | undefined): void {
  observer = next;
}

/**
 * Wraps the Node functions that `code` may use, so that calls are reported to the observer. Unless the job
 * imports packages, a module that the code does not name is not even loaded.
 */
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

/**
 * Node modules that are not watched, because they print a warning when they are loaded, or change their own
 * members.
 */
const unsteadyModule =
  /^(?:_|sys$|punycode$|domain$|repl$|trace_events$|process$|module$|console$|constants$)/;

function watchModule(name: string): void {
  if (!Module.isBuiltin(`node:${name}`)) return;
  const module = load(`node:${name}`) as Record<string, unknown>;
  const access = modules[name];
  if (access !== undefined) {
    // Wrap all functions, but only those classes that open something, because programs compare and extend the
    // other classes.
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

/**
 * Replaces a function with a proxy that calls `around`. A proxy keeps the function's own properties, such as
 * those for `promisify`.
 */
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
  for (const method of Object.keys(holder)) {
    if (nonReading.some((pattern) => pattern.test(method))) continue;
    const around: Around = (call, given, entry) => {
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
    };
    replace(holder, method, around);
    replace(Object(Reflect.get(holder, method)), "native", around);
  }
}

/**
 * Wraps `Date` so that reads of the clock are reported. It uses a plain function, because rows contain many
 * dates and a proxy would be slow.
 */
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
/**
 * The number of stack frames that are searched for a caller. It is enough for Node's deepest calls, those of
 * an HTTPS request.
 */
const framesMax = 20;

/**
 * Returns whether the nearest caller outside Node is user code.
 *
 * @param entry the wrapper that was called; its frame and those above it are left out
 */
function isCalledByUser({ hasPackages }: AccessObserver, entry: Entry): boolean {
  const isOutsideNode = (each: string): boolean => each !== "" && !each.startsWith("node:");
  // Try one stack frame first, because each frame takes time and the first is usually outside Node.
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
    // If another error's stack is being formatted, V8 skips `prepareStackTrace` and returns a string.
    return Array.isArray(holder.stack) ? holder.stack : [];
  } finally {
    Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  }
}
