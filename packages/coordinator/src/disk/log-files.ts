/**
 * The file system interface of a replica's log: one flat directory, with explicit control over durability.
 *
 * Nothing here is durable by itself. Written bytes are durable after `sync` of their file; a created, renamed or
 * removed name is durable after `syncDirectory`. Until then a crash may keep any part of them.
 */

/** A file open for writing. */
export interface LogFile {
  /** Writes all of `bytes` at `position`, overwriting existing data. */
  write(position: number, bytes: Uint8Array): Promise<void>;
  truncate(size: number): Promise<void>;
  /**
   * Makes contents and size durable. Never retry after a failure, because the state of the disk is then
   * unknown.
   */
  sync(): Promise<void>;
  close(): Promise<void>;
}

/** The files of one directory, by name. */
export interface LogFiles {
  list(): Promise<string[]>;
  read(name: string): Promise<Uint8Array>;
  /** Creates an empty file, replacing any file of that name. */
  create(name: string): Promise<LogFile>;
  /** Opens a file that exists. */
  open(name: string): Promise<LogFile>;
  /** Renames a file, replacing `to` atomically. */
  rename(from: string, to: string): Promise<void>;
  remove(name: string): Promise<void>;
  syncDirectory(): Promise<void>;
}

export const temporarySuffix = ".tmp";

/** Whether this is a temporary file, which only a crash leaves behind. */
export function isTemporary(name: string): boolean {
  return name.endsWith(temporarySuffix);
}

/**
 * Creates a file with its contents atomically and durably, and returns it open. After a crash, the file is
 * either complete or absent.
 */
export async function createWhole(files: LogFiles, name: string, bytes: Uint8Array): Promise<LogFile> {
  const temporary = `${name}${temporarySuffix}`;
  const file = await files.create(temporary);
  await file.write(0, bytes);
  await file.sync();
  await files.rename(temporary, name);
  await files.syncDirectory();
  return file;
}
