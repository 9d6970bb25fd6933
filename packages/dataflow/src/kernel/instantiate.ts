/** Starts WebAssembly binaries. */

/** The used part of the platform's `WebAssembly`. Its types exist only for browsers. */
interface Platform {
  readonly Module: new (binary: Uint8Array) => object;
  readonly Memory: new (size: { readonly initial: number }) => object;
  readonly Instance: new (module: object, imports: object) => { readonly exports: unknown };
}

export const wasmPageBytes = 65536;

const modules = new Map<string, object>();

export function webAssembly(): Platform | undefined {
  return (globalThis as { WebAssembly?: Platform }).WebAssembly;
}

/**
 * Returns the exports of a new instance of a binary in base64, with a memory of so many bytes if the system allows it. Pages that are not used
 * cost nothing. Growing does: it detaches a buffer, after which V8 checks every access to any typed array of the process for that.
 */
export function instantiate(binary: string, memoryBytes: number): unknown {
  const { Module, Memory, Instance } = webAssembly()!;
  const module = modules.get(binary) ?? new Module(Buffer.from(binary, "base64"));
  modules.set(binary, module);
  let memory: object;
  try {
    memory = new Memory({ initial: memoryBytes / wasmPageBytes });
  } catch {
    memory = new Memory({ initial: 1 });
  }
  return new Instance(module, { env: { memory } }).exports;
}
