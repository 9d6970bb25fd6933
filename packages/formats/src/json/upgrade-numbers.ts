/**
 * Recognizes the JSON outputs of releases before 0.4.0. They wrote a large number as plain digits, which are otherwise read as a
 * bigint if they are not its exact value. Fanfold writes bigints as strings, so in its own files such digits are always a number.
 */
import { filesAt, isAccessDenied, type ManifestHead, manifestName } from "@fanfold/stores";

/** Captures the folder that holds a file of an output, above any partition folders. */
const outputFile = /^(.+?)(?:[/\\][^/\\]*=[^/\\]*)*[/\\]part-[\w-]+\.jsonl$/;

/** The version that the manifests of 0.1.0, 0.2.0 and 0.3.0 name. */
const earlierVersion = "0.1.0";

export async function isEarlierOutput(path: string): Promise<boolean> {
  const table = outputFile.exec(path)?.[1];
  if (table === undefined) return false;
  // A named output is a folder below the one with the manifest.
  const head = (await headIn(table)) ?? (await headIn(table.replace(/[/\\][^/\\]*$/, "")));
  // A table that a later release has updated still has the earlier files.
  return head?.fanfold === earlierVersion || head?.earlierJobs !== undefined;
}

async function headIn(folder: string): Promise<ManifestHead | undefined> {
  if (/^https?:|:\/$/.test(folder)) return undefined;
  return (await filesAt(folder, "input")).head(manifestName).catch((error: unknown) => {
    // The credentials may cover nothing but the input.
    if (isAccessDenied(error)) return undefined;
    throw error;
  });
}
