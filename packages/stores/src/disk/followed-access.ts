/** Gives a file or folder the access rights of another, so that a copy of rows is no more open than the user has made them. */
import { chmodSync, chownSync, type Stats, statSync } from "node:fs";

type Access = Pick<Stats, "uid" | "gid" | "mode">;

const [group, others, setGroupId] = [0o070, 0o007, 0o2000];

/** Gives `path` the mode, group and owner of the file or folder that it replaces, as far as this user may. */
export function takeAccessOf(replaced: Access, path: string): void {
  changeOwner(path, replaced.uid, -1);
  chmodSync(path, modeInGroupOf(replaced, path) & 0o7777);
}

/**
 * Closes a folder of Fanfold's to all who cannot enter the folder `output`. It opens it to nobody. A folder of another user stays as
 * it is, because that user has chosen to share it.
 */
export function closeLike(output: Access, folder: string): void {
  const { uid, mode } = statSync(folder);
  if (![uid, 0].includes(process.geteuid?.() ?? -1)) return;
  const allowed = modeInGroupOf(output, folder);
  const closed = (allowed & 0o010 ? 0 : group) | (allowed & 0o001 ? 0 : others);
  const wanted = (mode & ~closed) | (allowed & setGroupId);
  if (wanted !== mode) changeMode(folder, wanted & 0o7777);
}

/** Moves `path` to the group of `model`, and returns the mode of `model`. If that fails, its own group gets no more than others. */
function modeInGroupOf({ gid, mode }: Access, path: string): number {
  if (statSync(path).gid === gid || changeOwner(path, -1, gid)) return mode;
  return mode & ~setGroupId & (~group | ((mode & others) << 3));
}

/** Only root may give a file away, and others may only choose among their own groups. */
function changeOwner(path: string, uid: number, gid: number): boolean {
  try {
    chownSync(path, uid, gid);
    return true;
  } catch {
    return false;
  }
}

function changeMode(path: string, mode: number): void {
  try {
    chmodSync(path, mode);
  } catch (error) {
    // File systems without modes, such as FAT and many mounted stores, show the same one for all folders.
    if (!["EPERM", "ENOTSUP", "ENOSYS"].includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
  }
}
