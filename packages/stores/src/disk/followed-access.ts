/** Gives a file or folder the access rights of another, so that a copy of rows is no more open than the user has made them. */
import { chmodSync, chownSync, type Stats, statSync } from "node:fs";
import { join } from "node:path";
import { entriesIn } from "./folder-entries.js";

type Access = Pick<Stats, "uid" | "gid" | "mode">;

const [group, others, setGroupId] = [0o070, 0o007, 0o2000];
const entriesMax = 64;

/** Gives `path` the mode, group and owner of the file or folder that it replaces, as far as this user may. */
export function takeAccessOf(replaced: Access, path: string): void {
  changeOwner(path, replaced.uid, -1);
  chmodSync(path, modeInGroupOf(replaced, path) & 0o7777);
}

/**
 * Closes a folder of Fanfold's to all who cannot enter the folder `out` or the folder of one of its outputs. It opens it to nobody.
 * A folder of another user stays as it is, because that user has chosen to share it.
 */
export function closeLike(out: string, folder: string): void {
  const [{ uid, mode }, models] = [statSync(folder), outputFoldersOf(out)];
  if (models.length === 0 || ![uid, 0].includes(process.geteuid?.() ?? -1)) return;
  const closed = models.filter((each) => !(each.mode & 0o001));
  const model = closed[0] ?? models[0]!;
  const allowed = modeInGroupOf(model, folder);
  const admitsGroup = allowed & 0o010 && closed.every((each) => each.gid === model.gid && each.mode & 0o010);
  // New files must get the group that they would have got in `out`.
  const inherited = statSync(folder).gid === models[0]!.gid ? models[0]!.mode & setGroupId : 0;
  const wanted = (mode & ~(admitsGroup ? 0 : group) & ~(closed.length === 0 ? 0 : others)) | inherited;
  if (wanted !== mode) changeMode(folder, wanted & 0o7777);
}

/** Looks only at the first entries, because a folder with more holds files or partitions, and no outputs. */
function outputFoldersOf(out: string): readonly Access[] {
  const paths = [out];
  for (const { name } of entriesIn(out)) {
    if (paths.length > entriesMax) break;
    if (!/^[._]/.test(name)) paths.push(join(out, name));
  }
  return paths
    .flatMap((path) => statSync(path, { throwIfNoEntry: false }) ?? [])
    .filter((each) => each.isDirectory());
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
