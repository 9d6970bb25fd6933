/** Starts WebAssembly binaries. */

/**
 * The part of the global `WebAssembly` object that this file uses. TypeScript declares it only for browsers.
 */
interface Platform {
  readonly Module: new (binary: Uint8Array) => object;
  readonly Memory: new (size: {
    readonly initial: number;
    readonly maximum?: number;
    readonly shared?: boolean;
  }) => object;
  readonly Instance: new (module: object, imports: object) => { readonly exports: unknown };
}

export const wasmPageBytes = 65536;
const pagesMax = 65536;

const modules = new Map<string, object>();

export function webAssembly(): Platform | undefined {
  return (globalThis as { WebAssembly?: Platform }).WebAssembly;
}

/**
 * Instantiates a binary given in base64, and returns its exports. The memory has `memoryBytes` if the system
 * allows it. Unused pages cost nothing, but growing is costly: it detaches a buffer, after which V8 checks
 * every access to any typed array in the process. `isShared` must match how the binary was compiled.
 */
export function instantiate(binary: string, memoryBytes: number, isShared = false): unknown {
  const { Module, Memory, Instance } = webAssembly()!;
  const module = modules.getOrInsertComputed(binary, () => new Module(Buffer.from(binary, "base64")));
  const kind = isShared ? { shared: true, maximum: pagesMax } : {};
  let memory: object;
  try {
    memory = new Memory({ ...kind, initial: memoryBytes / wasmPageBytes });
  } catch {
    memory = new Memory({ ...kind, initial: 1 });
  }
  return new Instance(module, { env: { memory } }).exports;
}
