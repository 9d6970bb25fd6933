/** Checks that the files of a commit have the table's names and types. Readers would take a column with another name for null. */
import { hasStoredForms, openParquet, openRange, type StoredForm } from "@fanfold/formats";
import { FanfoldError } from "@fanfold/job";
import { inParallel, requestsAtATime, wholeFile } from "@fanfold/stores";
import { type AddAction, decodedPath } from "../log/actions.js";

/** A stored job may have files from a worker of a release that ignored the forms. @throws `OUTPUT_CONFLICT` */
export async function checkWrittenForms(
  root: string,
  forms: readonly StoredForm[] | undefined,
  added: readonly AddAction[],
): Promise<void> {
  if (forms === undefined) return;
  await inParallel(added, requestsAtATime, async ({ path, partitionValues }) => {
    const input = await openRange(await wholeFile(`${root}/${decodedPath(path)}`));
    const { metadata } = await openParquet(input.file, input.head).finally(() => input.close());
    const inFile = forms.filter(({ stored }) => !Object.hasOwn(partitionValues, stored));
    if (hasStoredForms(metadata.schema, inFile)) return;
    const message = `The job's files lack the names or types that the Delta table ${root} stores, so they were not added. Upgrade all workers, and run the job again.`;
    throw new FanfoldError("OUTPUT_CONFLICT", message, { details: { path: root } });
  });
}
