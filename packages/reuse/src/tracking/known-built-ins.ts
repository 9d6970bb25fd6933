/**
 * Says which globals, modules and members of `process` can reach data outside a job's code. The lists name what is
 * known. Any use of something else, such as the addition of a later runtime, keeps a task from being cached.
 */

/** The kinds of outside access that user code can make. Each text begins a reason why a task is not cached. */
export const accesses = [
  "reads a file",
  "calls a service",
  "reads the clock",
  "uses random numbers",
  "starts a program",
  "asks the system",
  "loads a module",
  "uses an untracked API",
] as const;

export type Access = (typeof accesses)[number];

export interface Rule {
  /** The kind of access that a use counts as; absent if no use reaches outside data, or only through another built-in. */
  readonly access?: Access;
  /** If set, only the members count, except those that match. Otherwise the built-in counts as a whole. */
  readonly harmless?: RegExp;
  /** Set if it has a watcher of its own in `access-watch.ts`. */
  readonly isSpecial?: true;
  /** Set for a module that must not be loaded or recorded, because it prints a warning or changes its own members. */
  readonly isUnsteady?: true;
}

export const unknownRule: Rule = { access: "uses an untracked API" };

function table(...rows: readonly (readonly [names: string, rule: Rule])[]): ReadonlyMap<string, Rule> {
  return new Map(rows.flatMap(([names, rule]) => names.split(/\s+/).map((name) => [name, rule] as const)));
}

export const knownGlobals: ReadonlyMap<string, Rule> = table(
  [
    `AggregateError Array ArrayBuffer AsyncDisposableStack Atomics BigInt BigInt64Array BigUint64Array Boolean DataView
    DisposableStack Error EvalError FinalizationRegistry Float16Array Float32Array Float64Array Infinity Int16Array
    Int32Array Int8Array Iterator JSON Map NaN Number Object Promise Proxy RangeError ReferenceError Reflect RegExp Set
    SharedArrayBuffer String SuppressedError Symbol SyntaxError TypeError URIError Uint16Array Uint32Array Uint8Array
    Uint8ClampedArray WeakMap WeakRef WeakSet WebAssembly decodeURI decodeURIComponent encodeURI encodeURIComponent escape
    isFinite isNaN parseFloat parseInt undefined unescape`,
    {},
  ],
  [
    `AbortController AbortSignal Blob Buffer ByteLengthQueuingStrategy CloseEvent CompressionStream CountQueuingStrategy
    Crypto CryptoKey CustomEvent DOMException DecompressionStream ErrorEvent Event EventTarget File FormData Headers
    MessageChannel MessageEvent MessagePort Navigator Performance PerformanceEntry PerformanceObserverEntryList
    PerformanceResourceTiming QuotaExceededError ReadableByteStreamController ReadableStream ReadableStreamBYOBReader
    ReadableStreamBYOBRequest ReadableStreamDefaultController ReadableStreamDefaultReader Request Response Storage
    SubtleCrypto TextDecoder TextDecoderStream TextEncoder TextEncoderStream TransformStream
    TransformStreamDefaultController URL URLPattern URLSearchParams WritableStream WritableStreamDefaultController
    WritableStreamDefaultWriter PerformanceMark PerformanceMeasure atob btoa clearImmediate clearInterval clearTimeout
    console queueMicrotask setImmediate setInterval setTimeout structuredClone`,
    {},
  ],
  // These lead to all the others, which are watched themselves.
  ["globalThis global self Function eval process", { access: "uses an untracked API", isSpecial: true }],
  ["Date Intl Temporal performance", { access: "reads the clock", isSpecial: true }],
  ["Math crypto", { access: "uses random numbers", isSpecial: true }],
  ["navigator", { access: "asks the system", isSpecial: true }],
  ["fetch WebSocket EventSource BroadcastChannel", { access: "calls a service" }],
  ["PerformanceObserver", { access: "reads the clock" }],
  ["localStorage sessionStorage", { access: "reads a file" }],
  // Bun and Deno.
  [
    `BuildError BuildMessage DOMMatrix DOMMatrixReadOnly DOMPoint DOMPointReadOnly DOMQuad DOMRect DOMRectReadOnly
    FileReader HTMLRewriter ImageData Location NavigatorUAData PerformanceServerTiming PerformanceTiming ProgressEvent
    PromiseRejectionEvent ResolveError ResolveMessage Window addEventListener close closed dispatchEvent name
    onbeforeunload onerror onload onmessage onunhandledrejection onunload removeEventListener reportError`,
    {},
  ],
  [
    `Bun Cache CacheStorage Deno ImageBitmap ImageBitmapRenderingContext Lock LockManager OffscreenCanvas ShadowRealm
    Worker alert caches confirm createImageBitmap location nodeBootstrap postMessage prompt
    GPU GPUAdapter GPUAdapterInfo GPUBindGroup GPUBindGroupLayout GPUBuffer GPUBufferUsage GPUCanvasContext GPUColorWrite
    GPUCommandBuffer GPUCommandEncoder GPUCompilationInfo GPUCompilationMessage GPUComputePassEncoder GPUComputePipeline
    GPUDevice GPUDeviceLostInfo GPUError GPUInternalError GPUMapMode GPUOutOfMemoryError GPUPipelineError
    GPUPipelineLayout GPUQuerySet GPUQueue GPURenderBundle GPURenderBundleEncoder GPURenderPassEncoder GPURenderPipeline
    GPUSampler GPUShaderModule GPUShaderStage GPUSupportedFeatures GPUSupportedLimits GPUTexture GPUTextureUsage
    GPUTextureView GPUUncapturedErrorEvent GPUValidationError`,
    unknownRule,
  ],
);

/** Programs compare and extend a module's classes, so only those count that open something. */
const classes = /^(?!Worker$|DatabaseSync$|Resolver$|WASI$|Script$|Session$|BroadcastChannel$)[A-Z_]/;

function orClasses(names: string): RegExp {
  return new RegExp(`${classes.source}|^(?:${names.split(/\s+/).join("|")})$`);
}

/** The keys have no `node:`. */
export const knownModules: ReadonlyMap<string, Rule> = table(
  [
    `assert assert/strict async_hooks buffer diagnostics_channel events path path/posix path/win32 querystring readline
    readline/promises stream stream/consumers stream/promises stream/web string_decoder timers timers/promises tty url
    util util/types zlib`,
    {},
  ],
  [
    `_stream_duplex _stream_passthrough _stream_readable _stream_transform _stream_wrap _stream_writable console
    constants domain punycode sys`,
    { isUnsteady: true },
  ],
  // Every connection is seen in `Socket.prototype.connect`.
  ["net", { access: "calls a service", isSpecial: true }],
  [
    "_http_agent _http_client _http_common _http_incoming _http_outgoing _http_server _tls_common _tls_wrap",
    { access: "calls a service", isSpecial: true, isUnsteady: true },
  ],
  ["fs fs/promises", { access: "reads a file", isSpecial: true }],
  ["process module", { access: "uses an untracked API", isSpecial: true, isUnsteady: true }],
  ["http https http2 tls dgram dns dns/promises", { access: "calls a service", harmless: classes }],
  ["sqlite wasi", { access: "reads a file", harmless: classes }],
  ["child_process cluster", { access: "starts a program", harmless: classes }],
  [
    "worker_threads",
    {
      access: "starts a program",
      harmless: orClasses("markAsUncloneable markAsUntransferable isMarkedAsUntransferable"),
    },
  ],
  ["os", { access: "asks the system", harmless: orClasses("arch endianness platform type") }],
  ["v8", { access: "asks the system", harmless: orClasses("serialize deserialize") }],
  ["inspector inspector/promises", { access: "asks the system", harmless: classes }],
  ["perf_hooks", { access: "reads the clock", harmless: classes }],
  ["vm", { access: "loads a module", harmless: orClasses("isContext") }],
  [
    "crypto",
    {
      access: "uses random numbers",
      harmless:
        orClasses(`argon2(?:Sync)? create(?:Hash|Hmac|(?:C|Dec)ipher(?:iv)?|(?:Private|Public|Secret)Key|Verify)
        get(?:Ciphers|CipherInfo|Curves|Fips|Hashes) hash hkdf(?:Sync)? pbkdf2(?:Sync)? privateDecrypt publicDecrypt
        scrypt(?:Sync)? timingSafeEqual verify`),
    },
  ],
  ["repl test test/reporters trace_events", { ...unknownRule, isUnsteady: true }],
  ["ffi sea bun bun:ffi bun:jsc bun:sqlite bun:test undici ws", unknownRule],
);

/** Node uses the members that begin with `_` in the course of other calls, so they have no rules. */
export const knownOfProcess: ReadonlyMap<string, Rule> = table(
  [
    `abort addListener addUncaughtExceptionCaptureCallback allowedNodeEnvironmentFlags arch argv argv0 assert browser
    channel config connected debugPort disconnect domain emit emitWarning eventNames execArgv execPath exit exitCode
    features finalization getMaxListeners hasUncaughtExceptionCaptureCallback isBun listenerCount listeners mainModule
    moduleLoadList nextTick noDeprecation off on once platform prependListener prependOnceListener rawListeners reallyExit
    ref release removeAllListeners removeListener revision send setMaxListeners setSourceMapsEnabled
    setUncaughtExceptionCaptureCallback sourceMapsEnabled stderr stdout title unref version versions`,
    {},
  ],
  ["binding cwd env getBuiltinModule loadEnvFile", { isSpecial: true }],
  ["cpuUsage hrtime threadCpuUsage uptime", { access: "reads the clock" }],
  ["dlopen", { access: "loads a module" }],
  ["execve", { access: "starts a program" }],
  [
    `availableMemory chdir constrainedMemory getActiveResourcesInfo getegid geteuid getgid getgroups getuid initgroups kill
    memoryUsage openStdin pid ppid report resourceUsage setegid seteuid setgid setgroups setuid stdin umask`,
    { access: "asks the system" },
  ],
);

/**
 * Returns the kinds of access that code can make if it holds a built-in.
 *
 * @param name a global, or a result of `builtInName`, such as `node:fs.readFileSync`
 */
export function accessesThrough(name: string): readonly Access[] {
  if (/^(?:Async|Generator|AsyncGenerator|TypedArray)\b|^\w+\.prototype\b/.test(name)) return [];
  const [root = ""] = name.split(".");
  const { access } =
    (root.startsWith("node:") ? knownModules.get(root.slice(5)) : knownGlobals.get(root)) ?? unknownRule;
  if (access === undefined) return [];
  return access === unknownRule.access ? accesses : [access];
}
