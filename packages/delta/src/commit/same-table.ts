/** Recognizes a table under another path: a link, a second mount, or another address of its store. */
import { bytesOf, isSameFolder, wholeFile } from "@fanfold/stores";
import { logFolder } from "../log/actions.js";
import { recentLog } from "../log/log-listing.js";

/** Whether one of the paths leads to the table in `root`. The id in a log cannot tell, because a copy has it too. */
export async function isTableAmong(root: string, paths: readonly string[]): Promise<boolean> {
  if (paths.includes(root)) return true;
  for (const path of paths) if (await isSameLog(`${root}/${logFolder}`, `${path}/${logFolder}`)) return true;
  return false;
}

async function isSameLog(own: string, other: string): Promise<boolean> {
  const isSame = await isSameFolder(own, other);
  if (isSame !== undefined) return isSame;
  const latest = [...(await recentLog(own)).keys()]
    .filter((name) => /^\d{20}\.json$/.test(name))
    .sort()
    .at(-1);
  if (latest === undefined) return false;
  // An input that cannot be read is reported when it is listed.
  const theirs = await wholeFile(`${other}/${latest}`).catch(() => undefined);
  if (theirs === undefined) return false;
  const ours = await wholeFile(`${own}/${latest}`);
  return ours.modifiedMs === theirs.modifiedMs && (await bytesOf(ours)).equals(await bytesOf(theirs));
}
