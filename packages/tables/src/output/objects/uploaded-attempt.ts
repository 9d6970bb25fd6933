/** Uploads the files of a finished attempt to the job's staging in an object store. */

import { FileList, isFileList, listedFiles } from "@fanfold/formats";
import { isMergeOutput } from "@fanfold/job";
import { twinOf } from "@fanfold/records";
import { objectOutputError, outputStoreOf, partitionEscapeAt } from "@fanfold/stores";
import { placedExtension, type WinningFile } from "../publish-request.js";
import { hasJobId, publishedName } from "../published-names.js";
import { type FinishedAttempt, type UploadTarget, uploadFiles, uploadsPerNote } from "./file-uploads.js";
import { below, stagingPrefix, valuesFolder } from "./object-staging.js";
import { copyTable, noteCopy, type TableCopy } from "./rewritten-uploads.js";

/**
 * Uploads an attempt's files, and removes the local copies. Returns the files with their uploads in place of
 * their paths. Twins (the typed copies for `collect`) stay on this machine.
 *
 * @throws `OUTPUT_UNWRITABLE`
 */
export async function uploadOutputs<F extends WinningFile>(
  finished: FinishedAttempt,
  outputs: readonly F[],
): Promise<F[]> {
  const { out, jobId, attempt, task } = finished;
  // The committer of a merge reads its results as a sink reads its values.
  const sinks = [...(finished.sinks ?? []), ...outputs.map(({ name }) => name).filter(isMergeOutput)];
  const files = outputs.filter(
    (file) =>
      sinks.includes(file.name) || (twinOf(file) === undefined && !file.path.endsWith(placedExtension)),
  );
  if (files.length === 0) return [...outputs];
  const { store, key } = await outputStoreOf(out);
  const staging = stagingPrefix(key, jobId);
  const naming = { ...finished, tag: finished.isUpdate ? jobId : undefined };
  /** The lists whose files all have the job's id. Such a list has it too, which tells the commit without a request. */
  const tagged = new Set<string>();
  const escaped = await partitionEscapeAt(out);
  const nameOf = (file: WinningFile): string => {
    const name = publishedName(task, file, naming);
    // Readers would not decode a name that a row has given.
    return file.ownName === undefined ? escaped(name) : name;
  };
  const target: UploadTarget = {
    ...finished,
    store,
    key,
    keyOf(file) {
      const stored = `${staging}${valuesFolder}${attempt}-${file.name}`;
      if (isFileList(file)) return tagged.has(file.name) ? `${stored}-${jobId}-list` : stored;
      return sinks.includes(file.name) ? stored : below(key, nameOf(file));
    },
  };
  try {
    const copies: (TableCopy | undefined)[] = [];
    const ready: F[] = [];
    for (const file of files) {
      copies.push(await copyTable(target, `${attempt}-${file.name}`, file));
      const listed = isFileList(file) ? await uploadListed(target, attempt, file) : undefined;
      if (listed?.isTagged) tagged.add(file.name);
      ready.push(listed?.list ?? file);
    }
    const uploaded = await uploadFiles(target, attempt, ready);
    for (const [index, copy] of copies.entries())
      if (copy !== undefined) await noteCopy(target, uploaded[index]!, copy);
    return outputs.map((file) => uploaded[files.indexOf(file)] ?? file);
  } catch (error) {
    finished.signal?.throwIfAborted();
    throw objectOutputError(out, error);
  }
}

/** Uploads the files of a list, and returns a list of their uploads. */
async function uploadListed<F extends WinningFile>(
  target: UploadTarget,
  attempt: string,
  list: F,
): Promise<{ readonly list: F; readonly isTagged: boolean }> {
  const uploads = new FileList(`${list.path}.uploads`);
  try {
    let [batch, isTagged] = [0, true];
    for await (const files of listedFiles(list)) {
      while (files.length > 0) {
        batch += 1;
        const note = `${attempt}.${list.name}.${batch}`;
        for (const file of await uploadFiles(target, note, files.splice(0, uploadsPerNote))) {
          uploads.add(file);
          isTagged &&= hasJobId(file.path, target.jobId);
        }
      }
    }
    return { list: { ...list, ...(await uploads.close()) }, isTagged };
  } catch (error) {
    uploads.abort();
    throw error;
  }
}
