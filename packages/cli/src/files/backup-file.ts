/**
 * The file of `fanfold cluster backup`: a line that names the format, then parts, each with its length and SHA-256. The
 * first part is the header as JSON, the second the compressed job table, and each further one the code of a job.
 */
import { createHash } from "node:crypto";
import { type FileHandle, open, rename, rm } from "node:fs/promises";
import { dirname } from "node:path";
import { FanfoldError } from "@fanfold/job";
import { frameBytesMax } from "@fanfold/protocol";
import { outputError, syncFolder } from "@fanfold/stores";

export interface BackupHeader {
  readonly clusterId: string | null;
  /** The last entry of the log that the table includes. */
  readonly index: number;
  readonly takenMs: number;
}

const magicStart = "fanfold backup ";
const magic = `${magicStart}1\n`;
const lengthBytes = 4;
const digestBytes = 32;

/** Writes the whole file or none. It is readable only by its owner, because parameters of jobs may be secret. */
export async function writeBackup(
  path: string,
  header: BackupHeader,
  parts: AsyncIterable<Uint8Array>,
): Promise<void> {
  await refuseOtherFile(path);
  const temporary = `${path}.${process.pid}.part`;
  try {
    const file = await open(temporary, "w", 0o600);
    try {
      await file.appendFile(magic);
      await writePart(file, Buffer.from(JSON.stringify(header)));
      for await (const part of parts) await writePart(file, part);
      // An empty part marks the end, so that a file that was truncated between two parts is detected.
      await writePart(file, new Uint8Array());
      await file.sync();
    } finally {
      await file.close();
    }
    await rename(temporary, path);
    await syncFolder(dirname(path));
  } catch (error) {
    await rm(temporary, { force: true }).catch(() => undefined);
    throw error instanceof FanfoldError ? error : outputError(path, error);
  }
}

/** @throws `OUTPUT_EXISTS` if there is a file with content that is not a backup */
async function refuseOtherFile(path: string): Promise<void> {
  const file = await open(path, "r").catch(() => undefined);
  const start = await file?.read(Buffer.alloc(magicStart.length)).catch(() => undefined);
  await file?.close();
  if (start !== undefined && start.bytesRead > 0 && start.buffer.toString("latin1") !== magicStart)
    throw new FanfoldError("OUTPUT_EXISTS", `${path} exists and is not a backup. Choose another --out.`);
}

async function writePart(file: FileHandle, part: Uint8Array): Promise<void> {
  const length = Buffer.alloc(lengthBytes);
  length.writeUInt32BE(part.length);
  await file.appendFile(Buffer.concat([length, digestOf(part), part]));
}

/** Reads and checks the whole file, and passes on each job's code. @throws `BACKUP_INVALID`, `FORMAT_UNSUPPORTED` */
export async function readBackup(
  path: string,
  onBundle: (digest: string, code: Uint8Array) => unknown,
): Promise<{ readonly header: BackupHeader; readonly table: Uint8Array }> {
  const invalid = (why: string): FanfoldError =>
    new FanfoldError("BACKUP_INVALID", `${path} ${why}.`, { details: { path } });
  const unreadable = (error: Error): never => {
    throw invalid(`cannot be read: ${error.message}`);
  };
  const file = await open(path, "r").catch(unreadable);
  const read = async (length: number): Promise<Buffer> => {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(length), 0, length, null).catch(unreadable);
    return buffer.subarray(0, bytesRead);
  };
  const readPart = async (): Promise<Buffer> => {
    const head = await read(lengthBytes + digestBytes);
    const isSound = head.length === lengthBytes + digestBytes && head.readUInt32BE() <= frameBytesMax;
    const part = isSound ? await read(head.readUInt32BE()) : undefined;
    if (part === undefined || !digestOf(part).equals(head.subarray(lengthBytes)))
      throw invalid("is damaged or incomplete");
    return part;
  };
  try {
    const start = (await read(magic.length)).toString("latin1");
    if (!start.startsWith(magicStart)) throw invalid("is not a backup written by fanfold cluster backup");
    if (start !== magic)
      throw new FanfoldError("FORMAT_UNSUPPORTED", `${path} was written by a newer version of Fanfold.`);
    const header = JSON.parse((await readPart()).toString()) as BackupHeader;
    const table = await readPart();
    for (let code = await readPart(); code.length > 0; code = await readPart())
      await onBundle(digestOf(code).toString("hex"), code);
    return { header, table };
  } finally {
    await file.close();
  }
}

function digestOf(bytes: Uint8Array): Buffer {
  return createHash("sha256").update(bytes).digest();
}
