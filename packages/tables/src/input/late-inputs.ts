/** Tells a run of a schedule that its folder is not ready, so that it is tried again instead of counting as an empty day. */
import { FanfoldError, withoutQuery } from "@fanfold/job";
import { filesAt, isGone } from "@fanfold/stores";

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
