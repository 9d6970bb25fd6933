/** Notices an input whose files need different readers. */
import { basename, dirname } from "node:path";
import { beginningOf } from "@fanfold/formats";
import { type InputRange, withoutQuery } from "@fanfold/job";
import { signatureOf } from "@fanfold/stores";
import { isDocumentation } from "../input/documentation.js";

export const signatureBytes = 1024;
export const jsonStart: RegExp = /^\s*(?:\{\s*["}]|\[\s*[[{"])/;
/** One file is opened for each extension, up to this number. */
const extensionsMax = 16;

/**
 * Returns a message that names each format with its files; undefined if there is only one.
 * @param seen the files that are opened in any case, since names need not show a format
 */
export async function mixedFormatsIn(
  files: readonly InputRange[],
  seen: readonly InputRange[],
): Promise<string | undefined> {
  if (files.length === 1) return undefined;
  const byExtension = new Map(files.map((file) => [extensionOf(file), file]));
  const opened = new Set([...seen, ...[...byExtension.values()].slice(0, extensionsMax)]);
  const all = await Promise.all([...opened].map(async (file) => ({ file, format: await formatOf(file) })));
  const known = all.filter(({ format }) => format !== undefined);
  const formats = [...new Set(known.map(({ format }) => format))];
  if (formats.length < 2) return undefined;
  const parts = formats.map((format) => {
    const others = known.flatMap((each) => (each.format === format ? [] : extensionOf(each.file)));
    const own = known.flatMap((each) => (each.format === format ? each.file : []));
    const extensions = [...new Set(own.map(extensionOf))];
    const hasGlobs =
      !/^https?:/.test(own[0]!.path) && extensions.every((each) => each !== "" && !others.includes(each));
    const globs = extensions.map((each) => `'${globOf(each, files)}'`);
    return `${format} (${hasGlobs ? globs.join(" ") : `such as ${withoutQuery(own[0]!.path)}`})`;
  });
  return `The input has files of ${formats.length} formats, and a reader reads only one. Pass the files of one format: ${parts.join(", ")}.`;
}

/** Returns the documentation among files of a table format. Among other text, it may be data. */
export async function documentationAmong(files: readonly InputRange[]): Promise<readonly InputRange[]> {
  const docs = files.filter(({ path }) => isDocumentation(path));
  const data = docs.length === 0 ? undefined : files.find(({ path }) => !isDocumentation(path));
  const format = data && (await formatOf(data));
  if (format === undefined || format === "other text") return [];
  const formats = await Promise.all(docs.slice(0, extensionsMax).map(formatOf));
  return formats.every((each) => each === format) ? [] : docs;
}

/** Returns undefined for a file without content, or one that cannot be opened, which its reader reports. */
async function formatOf(file: InputRange): Promise<string | undefined> {
  const start = await beginningOf(file, signatureBytes).catch(() => undefined);
  if (start === undefined || start.length === 0) return undefined;
  const signature = signatureOf(start);
  if (signature?.reader !== undefined)
    return signature.reader[0]!.toUpperCase() + signature.reader.slice(1, -2);
  if (signature !== undefined && /^\.xls[xm]$/i.test(extensionOf(file))) return "Excel";
  if (signature !== undefined) return signature.is;
  const named = /^\.(?:nd)?(json|csv|tsv)/i.exec(extensionOf(file))?.[1]?.toUpperCase();
  return named ?? (jsonStart.test(start.toString()) ? "JSON" : "other text");
}

/** Includes the extension of a compression, as in `.csv.gz`. */
export function extensionOf(file: InputRange): string {
  return /\.[a-z]\w*(?:\.(?:gz|zst|bz2))?$/i.exec(basename(withoutQuery(file.path)))?.[0] ?? "";
}

function globOf(extension: string, files: readonly InputRange[]): string {
  const folders = [
    ...new Set(files.flatMap((file) => (extensionOf(file) === extension ? dirname(file.path) : []))),
  ];
  let top = folders[0]!;
  while (top !== dirname(top) && !folders.every((each) => `${each}/`.startsWith(`${top}/`)))
    top = dirname(top);
  return `${top}/${folders.length === 1 ? "" : "**/"}*${extension}`;
}
