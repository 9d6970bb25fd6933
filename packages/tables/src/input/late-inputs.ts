/** Tells a folder that is not ready from one that has no rows. A schedule tries such a run again. */
import { FanfoldError, withoutQuery } from "@fanfold/job";
import { filesAt, isGone, manifestName } from "@fanfold/stores";

/** Whether the folder of an input has a file. That of a glob is the part before its first pattern. */
export async function hasMarker(input: string, name: string): Promise<boolean> {
  const has = async (folder: string): Promise<boolean> =>
    (await filesAt(folder)).stat(name).then(
      () => true,
      (error: unknown) => (isGone(error) ? false : Promise.reject(error)),
    );
  const folder = input.replace(/\/[^/]*[*?[{].*$|\/$/s, "");
  // A last part with an extension, unless it names a partition, is a file.
  return await has(folder === input ? folder.replace(/\/[^/=]+\.[a-z]\w*$/i, "") : folder);
}

export function lateError(input: string, lacking: string): FanfoldError {
  return new FanfoldError("INPUT_NOT_FOUND", `${withoutQuery(input)} is late: it has no ${lacking} yet`);
}

/** @throws `INPUT_NOT_FOUND` unless the program that wrote an input without files has marked it as complete */
export async function checkMayBeEmpty(input: string): Promise<void> {
  if (await hasMarker(input, manifestName)) return;
  // The outputs of a pipeline share the manifest in the folder above them.
  const parent = /^(.+)[/\\][^/\\=]+[/\\]?$/.exec(input)?.[1];
  if (
    parent !== undefined &&
    (await (await filesAt(parent)).head(manifestName).catch(() => undefined)) !== undefined
  )
    return;
  throw new FanfoldError(
    "INPUT_NOT_FOUND",
    `${withoutQuery(input)} has no files. Check that it is mounted, and that its files have arrived. If it is meant to be empty, put an empty file ${manifestName} in it.`,
    { details: { path: withoutQuery(input) } },
  );
}
