/**
 * Reads a tar archive as a stream: the ustar, pax and GNU variants. The `tar` package decodes the headers. Its
 * streams are not used, because they cannot seek past a member or begin in the middle of a file.
 */
import type { ArchiveSpec } from "@fanfold/job";
import type { ByteReader } from "@fanfold/stores";
import type { Header } from "tar/core/raw";
import { unsupported } from "../file-errors.js";
import type { OpenInput } from "../open-input.js";
import { ArchiveLimits, damaged, fill, type Member } from "./archive-member.js";

export const tarBlockBytes = 512;
/** The limit for a long name or a pax header, which is held in memory. */
const extensionBytesMax = 1024 * 1024;
/** Shorter gaps are read, because a seek would end the prefetching of a remote file. */
const passedBytes = 256 * 1024;
const zeros: Buffer = Buffer.alloc(tarBlockBytes);

export interface TarMember extends Member {
  /** The position of the member's first header. */
  readonly start: number;
}

type Extension = { path?: string; size?: number; isSparse?: boolean };

/** Yields the regular files that begin in the input's range, which must start at a header. */
export async function* tarMembers(
  input: OpenInput,
  spec: ArchiveSpec,
  onLink?: (name: string) => void,
): AsyncGenerator<TarMember | undefined, void, undefined> {
  const { Header } = await import("tar/core/raw");
  const { path, end, fileBytes } = input.file.range;
  const tape = new Tape(input, new ArchiveLimits(input.file.range, spec));
  const block = Buffer.allocUnsafe(tarBlockBytes);
  let [start, hasEnded] = [tape.position, false];
  let extension: Extension = {};
  while (end === fileBytes || start < end) {
    if (!(await tape.block(block, hasEnded))) return;
    // Another archive may follow the zeros at the end of one, as after `cat`.
    hasEnded = block.equals(zeros);
    if (hasEnded) {
      start = tape.position;
      tape.limits.add(0, tarBlockBytes);
      if (start % passedBytes === 0) yield undefined;
      continue;
    }
    // The header needs the whole path, because one that is cut after a slash would make a file a folder.
    const header = tape.checked(() => new Header(block, 0, extension));
    const isExtension = /^(?:.*ExtendedHeader|NextFileHas.*|OldGnuLongPath)$/.test(header.type);
    const bytes =
      (isExtension || header.type === "Directory" ? undefined : extension.size) ?? header.size ?? 0;
    const next = tape.position + Math.ceil(bytes / tarBlockBytes) * tarBlockBytes;
    tape.limits.add(isExtension ? 0 : 1, bytes + (isExtension ? tarBlockBytes : 0));
    if (isExtension) {
      const content = await tape.content(bytes);
      if (/^(?:Old)?ExtendedHeader$/.test(header.type))
        extension = { ...extension, ...paxExtension(content) };
      else if (header.type.endsWith("LongPath")) extension.path = content.toString().split("\0")[0]!;
      yield* tape.passTo(next);
      continue;
    }
    const name = String(extension.path ?? header.path);
    if (header.type === "SparseFile" || header.type === "ContinuationFile" || extension.isSparse)
      throw unsupported(path, `has a sparse or divided member, ${name}, which cannot be read`);
    if (header.type === "Link") onLink?.(name);
    const isFile = ["File", "OldFile", "ContiguousFile", "Unsupported"].includes(header.type);
    yield isFile ? { name, bytes, start, open: () => Promise.resolve(tape.reader(bytes)) } : undefined;
    yield* tape.passTo(next);
    [start, extension] = [next, {}];
  }
}

/** Parses the records `LENGTH KEY=VALUE\n` of a pax header. Only its length in bytes ends a record, because a value may hold any bytes. */
function paxExtension(content: Buffer): Extension {
  const [text, start] = [content.toString("latin1"), /^(\d+) ([^=\n]+)=/gm];
  const extension: Extension = {};
  for (let found = start.exec(text); found !== null; found = start.exec(text)) {
    const [key, end] = [found[2]!, found.index + Number(found[1])];
    if (end <= start.lastIndex || text[end - 1] !== "\n") continue;
    const value = content.toString("utf8", start.lastIndex, end - 1).split("\0")[0]!;
    if (key === "path" && value !== "") extension.path = value;
    else if (key === "size" && /^\d+$/.test(value)) extension.size = Number(value);
    else if (key.startsWith("GNU.sparse.")) extension.isSparse = true;
    start.lastIndex = end;
  }
  return extension;
}

/** The decompressed bytes of an archive, and the position in them. */
class Tape {
  position: number;
  readonly limits: ArchiveLimits;
  readonly #input: OpenInput;
  readonly #path: string;
  #scratch: Buffer | undefined;

  constructor(input: OpenInput, limits: ArchiveLimits) {
    this.#input = input;
    this.#path = input.file.range.path;
    this.position = input.file.range.start;
    this.limits = limits;
  }

  /** Reads a block. Returns false at the end of the data, if the archive may end there. */
  async block(target: Buffer, mayEnd: boolean): Promise<boolean> {
    const count = await fill(this.#input.bytes, target);
    if (count < target.length && !(mayEnd && target.subarray(0, count).every((byte) => byte === 0)))
      throw this.position === 0 && count > 0 ? this.#noArchive() : this.#truncated();
    this.position += count;
    return count === target.length;
  }

  checked(decode: () => Header): Header {
    try {
      const header = decode();
      if (header.cksumValid) return header;
    } catch {
      // A number of the header is invalid.
    }
    const at = this.position - tarBlockBytes;
    throw at === 0 ? this.#noArchive() : damaged(this.#path, `there is no valid tar header at byte ${at}`);
  }

  async content(bytes: number): Promise<Buffer> {
    if (bytes > extensionBytesMax) throw damaged(this.#path, `a header has ${bytes} bytes`);
    const buffer = Buffer.allocUnsafe(bytes);
    await fill(this.reader(bytes), buffer);
    return buffer;
  }

  /** Returns a reader of the next `bytes` bytes. */
  reader(bytes: number): ByteReader {
    const end = this.position + bytes;
    const counted = (count: number): number => {
      if (count === 0) throw this.#truncated();
      this.position += count;
      return count;
    };
    return {
      read: (target, at, length) => {
        const wanted = Math.min(length, end - this.position);
        if (wanted === 0) return 0;
        const result = this.#input.bytes.read(target, at, wanted);
        return typeof result === "number" ? counted(result) : result.then(counted);
      },
    };
  }

  async *passTo(position: number): AsyncGenerator<undefined, void, undefined> {
    const { file, isCompressed } = this.#input;
    if (!isCompressed && position - this.position > passedBytes) {
      if (position > file.range.fileBytes) throw this.#truncated();
      this.position = position;
      file.seek(position);
    }
    while (this.position < position) {
      this.#scratch ??= Buffer.allocUnsafe(passedBytes);
      const count = await fill(this.reader(position - this.position), this.#scratch);
      if (count === passedBytes) yield undefined;
    }
  }

  #truncated(): Error {
    return damaged(this.#path, "the archive is truncated");
  }

  #noArchive(): Error {
    return unsupported(
      this.#path,
      "is not a tar or zip archive; give inArchives only archives, for example with a glob",
    );
  }
}
