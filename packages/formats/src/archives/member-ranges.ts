/** Presents the members of a zip archive as files that can be opened one by one, so that they can be inspected like any other. */
import type { ArchiveSpec, InputRange } from "@fanfold/job";
import { copyBuffer } from "@fanfold/records";
import { type InputFile, openFile, recordBytesMax } from "@fanfold/stores";
import { unsupported } from "../file-errors.js";
import { type OpenableRange, openRange } from "../open-input.js";
import { fill, memberPath } from "./archive-member.js";
import { memberChoice, plainName } from "./member-choice.js";
import { isZip, type ZipEntry, zipContent, zipEntries } from "./zip-members.js";

export interface MemberRange extends OpenableRange {
  /** The path within the archive. */
  readonly name: string;
}

/** Returns the members that `inArchives` would read; undefined if the file is no zip archive. */
export async function memberRanges(
  archive: InputRange,
  spec: ArchiveSpec,
): Promise<MemberRange[] | undefined> {
  using input = await openRange(archive, true);
  if (!isZip(input.head)) return undefined;
  const choice = await memberChoice(archive.path, spec, () => undefined);
  const members: MemberRange[] = [];
  for await (const entry of zipEntries(input.file, spec)) {
    const [name, bytes] = [plainName(entry.name), entry.uncompressedSize];
    const range = {
      path: memberPath(archive.path, name),
      start: 0,
      end: bytes,
      fileBytes: bytes,
      modifiedMs: 0,
    };
    if (bytes > 0 && choice.has(name))
      members.push({ ...range, name, open: (part) => openMember(archive, entry, part) });
  }
  return members;
}

/** Unpacks a member only as far as it is read, and keeps those bytes, because readers go back. */
async function openMember(archive: InputRange, entry: ZipEntry, range: InputRange): Promise<InputFile> {
  const file = await openFile(archive);
  const content = await zipContent(file, entry).catch((error: unknown) => {
    file.close();
    throw error;
  });
  let [held, position, bytesRead] = [Buffer.alloc(0), 0, 0];
  const closeFile = (): void => file.close();
  return {
    range,
    seek(to) {
      position = to;
    },
    async read(target, at, length) {
      const end = Math.min(position + length, range.fileBytes);
      if (end <= position) return 0;
      if (end > recordBytesMax)
        throw unsupported(range.path, "is too large to be inspected in an archive; extract it");
      if (end > held.length) {
        const filled = held.length;
        held = Buffer.concat([held], Math.min(Math.max(end, 2 * filled), range.fileBytes));
        await fill(content, held.subarray(filled));
      }
      const count = copyBuffer(held, target, at, position, end);
      [position, bytesRead] = [end, bytesRead + count];
      return count;
    },
    takeBytesRead() {
      const count = bytesRead;
      bytesRead = 0;
      return count;
    },
    hasGrown: () => false,
    checkUnchanged: () => file.checkUnchanged(),
    close: () => void Promise.resolve(content.close?.()).then(closeFile, closeFile),
  };
}
