/** Writes rows as the members of a tar file. All have the same time and owner, so the file depends only on its rows. */
import type { RecordSink, SinkSummary } from "@fanfold/records";
import { type Compress, OutputFile } from "@fanfold/stores";
import { fileOfPair, fileOfRow } from "./file-rows.js";

const blockBytes = 512;
const nameBytes = 100;
const zeros: Buffer = Buffer.alloc(2 * blockBytes);
/** GNU tar warns of a time of zero. */
const mtime: Date = new Date(Date.UTC(2000, 0, 1));

let library: typeof import("tar/core/raw") | undefined;

export async function loadTarWriter(): Promise<void> {
  library ??= await import("tar/core/raw");
}

export class TarSink implements RecordSink {
  hasNothing = true;
  readonly #file: OutputFile;

  constructor(path: string, compress: Compress | undefined) {
    this.#file = new OutputFile(path, compress);
  }

  writePair(key: unknown, value: unknown): void {
    this.writeValue(fileOfPair(key, value));
  }

  /** Writes a file, or an array of files. */
  writeValue(value: unknown): void {
    const { Header, Pax } = library!;
    for (const { path, content } of [value].flat().map(fileOfRow)) {
      const header = new Header({
        path,
        size: content.length,
        type: "File",
        mode: 0o644,
        uid: 0,
        gid: 0,
        mtime,
      });
      const block = Buffer.alloc(blockBytes);
      // The library divides a longer path, and may put "./" before it.
      const needsPax = header.encode(block) || Buffer.byteLength(path) >= nameBytes;
      if (needsPax) this.#append(Buffer.from(new Pax({ path, size: content.length, mtime }).encode()));
      this.#append(block);
      this.#append(content);
      this.#append(zeros.subarray(0, (blockBytes - (content.length % blockBytes)) % blockBytes));
    }
    this.#file.writeRange(zeros, 0, 0, 1);
    this.hasNothing = false;
  }

  settled(): Promise<void> {
    return this.#file.settled();
  }

  close(): SinkSummary {
    this.#append(zeros);
    return this.#file.close();
  }

  abort(): void {
    this.#file.abort();
  }

  #append(bytes: Buffer): void {
    this.#file.writeRange(bytes, 0, bytes.length, 0);
  }
}
