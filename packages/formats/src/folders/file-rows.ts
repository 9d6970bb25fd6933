/** The rows that `wholeFiles()` writes, to a folder or into an archive. */
import { FanfoldError, isByteArray } from "@fanfold/job";

const nameBytesMax = 255;
/** The longest path of a file. Object stores allow 1,024 bytes, including the output's own path. */
const pathBytesMax = 800;

/** Returns the row for a pair. The key is the file's path, unless the value specifies a path. */
export function fileOfPair(key: unknown, value: unknown): unknown {
  if (typeof value === "string") return { path: key, text: value };
  return isByteArray(value) ? { path: key, bytes: value } : value;
}

/** @throws `VALUE_UNSUPPORTED` */
export function fileOfRow(value: unknown): { readonly path: string; readonly content: Buffer } {
  const { path, bytes, text } = Object(value) as { readonly [field: string]: unknown };
  const content = bytes === undefined && typeof text === "string" ? Buffer.from(text) : bytes;
  if (typeof path !== "string" || !isByteArray(content))
    throw new FanfoldError(
      "VALUE_UNSUPPORTED",
      "wholeFiles() writes rows like { path: string, bytes: Uint8Array } or { path: string, text: string }",
    );
  const problem = problemOf(path);
  if (problem !== undefined)
    throw new FanfoldError(
      "VALUE_UNSUPPORTED",
      `wholeFiles(): the path ${JSON.stringify(path.slice(0, 200))} ${problem}`,
    );
  return { path, content: Buffer.from(content.buffer, content.byteOffset, content.length) };
}

function problemOf(path: string): string | undefined {
  const names = path.split("/");
  if (path.startsWith("/") || /^[A-Za-z]:/.test(path) || names.includes(".."))
    return "leaves the output folder; give a relative path, for example with basename() or relative() of node:path";
  if (names.some((name) => name === "" || name === ".")) return 'has an empty part, or "."';
  if (/[\p{Cc}\\]/u.test(path) || !path.isWellFormed())
    return "has a backslash, a control character or invalid Unicode";
  if (/^(?:_SUCCESS|_PENDING|_skipped$|\.fanfold|\.replaced|\.retired)/i.test(names[0]!))
    return "is reserved for Fanfold's own files";
  if (Buffer.byteLength(path) > pathBytesMax || names.some((name) => Buffer.byteLength(name) > nameBytesMax))
    return `is too long: a name may have ${nameBytesMax} bytes, and a path ${pathBytesMax}`;
  return undefined;
}
