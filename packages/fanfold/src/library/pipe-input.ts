/** Lets `from(path)` read a pipe, such as `/dev/stdin` or the path of `<(…)`, as a stream. */
import { createReadStream, type ReadStream, type Stats, statSync } from "node:fs";

/** Returns undefined for anything but the path of a pipe. */
export function bytesOfPipe(path: unknown): object | "-" | undefined {
  const stats = typeof path === "string" ? statsOf(path) : undefined;
  // Standard input may also be a terminal, or a socket, which cannot be opened by its path.
  if (stats?.isFile() === false && (path === "/dev/stdin" || path === "/dev/fd/0")) return "-";
  if (!stats?.isFIFO()) return undefined;
  let stream: ReadStream | undefined;
  return {
    name: path,
    async *[Symbol.asyncIterator](): AsyncGenerator<Buffer> {
      stream = createReadStream(path as string);
      yield* stream;
    },
    close: () => stream?.destroy(),
  };
}

function statsOf(path: string): Stats | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false });
  } catch {
    // The run reports it.
    return undefined;
  }
}
