/**
 * Input files that are sent with a job's code to a cluster that cannot see them. They are a comment on the
 * last line of the bundle, so they are replicated and delivered with it. Their ranges keep the client's
 * paths.
 */
import { readFileSync } from "node:fs";
import type { InputRange, SourceSpec, Split } from "@fanfold/job";
import { decodeValue, encodeValue } from "@fanfold/records";
import { inputError } from "../os-error.js";
import { type InputStore, ObjectMissing } from "../places/object-store.js";

/**
 * The reader that the log stores for an input with attached files, so that no worker tries to list those
 * files.
 */
export const attachedReader: SourceSpec = { kind: "source", name: "attached-files" };

const version = "attached";
const mark = "\n//# fanfoldFiles=";

interface Attachment {
  /** The splits of each input; `null` for an input that is not attached. */
  readonly splits: readonly (readonly Split[] | null)[];
  readonly files: ReadonlyMap<string, Uint8Array>;
}

export function isAttached(range: InputRange | undefined): boolean {
  return range?.version === version;
}

/** Returns the code with the files of these splits appended. @throws `INPUT_NOT_FOUND`, `INPUT_UNREADABLE` */
export function withAttachedFiles(code: Uint8Array, planned: Attachment["splits"]): Buffer {
  const files = new Map<string, Uint8Array>();
  const attach = ({ path, start, end, fileBytes }: InputRange): InputRange => {
    try {
      if (!files.has(path)) files.set(path, readFileSync(path).subarray(0, fileBytes));
    } catch (error) {
      throw inputError(path, error);
    }
    return { path, start, end, fileBytes, modifiedMs: 0, version };
  };
  const splits = planned.map((own) => own?.map(({ ranges }) => ({ ranges: ranges.map(attach) })) ?? null);
  const text = Buffer.from(encodeValue({ splits, files })).toString("base64");
  return Buffer.concat([code, Buffer.from(`${mark}${text}\n`)]);
}

export function attachmentOf(bundlePath: string): Attachment | undefined {
  const code = readFileSync(bundlePath);
  const at = code.lastIndexOf(mark);
  return at < 0
    ? undefined
    : (decodeValue(Buffer.from(code.toString("latin1", at + mark.length), "base64")) as Attachment);
}

let current: { readonly bundlePath: string; readonly files: Attachment["files"] | undefined } | undefined;

/**
 * Selects the bundle whose attached files this process reads. A global is enough, because an executor runs
 * one task at a time.
 */
export function useAttachedFiles(bundlePath: string): void {
  if (current?.bundlePath !== bundlePath) current = { bundlePath, files: attachmentOf(bundlePath)?.files };
}

export function attachedBytes(path: string): Uint8Array | undefined {
  return current?.files?.get(path);
}

/** Reads the attached files. Its keys are the client's paths. */
export const attachedStore: Pick<InputStore, "read"> = {
  async read(path, { start, end }) {
    const bytes = attachedBytes(path);
    if (bytes === undefined) throw new ObjectMissing(path);
    return bytes.subarray(start, end);
  },
};
