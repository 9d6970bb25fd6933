/** Opens a workbook: a zip archive with a part for each sheet, and others for the texts and formats that the sheets share. */
import { posix } from "node:path";
import { FanfoldError, type XlsxSpec } from "@fanfold/job";
import { type InputFile, inputName } from "@fanfold/stores";
import { isZip, type ZipEntry, zipEntries } from "../archives/zip-members.js";
import { corrupt, unsupported } from "../file-errors.js";
import type { OpenInput } from "../open-input.js";
import { type NumberKind, numberKindOf } from "./number-kinds.js";
import { CellText, localName, parsePart, unescaped, type XmlListener } from "./xml-part.js";

export interface Sheet {
  readonly name: string;
  readonly isHidden: boolean;
  readonly entry: ZipEntry;
}

export interface Workbook {
  readonly file: InputFile;
  readonly sheets: readonly Sheet[];
  readonly epoch: 1900 | 1904;
  readonly texts: readonly string[];
  /** The meaning of a number, by the index of its cell's style. */
  readonly kinds: readonly NumberKind[];
  /** The limit for an unpacked sheet. */
  readonly maxBytes: number;
}

const maxBytesDefault: number = 2 ** 30;
/** The share of the limit for a part that is held in memory. */
const heldShare = 0.25;

type ReadPart = (name: string | undefined, listener: XmlListener) => Promise<void>;

/** @throws `INPUT_UNSUPPORTED`, `INPUT_CORRUPT`, `LIMIT_EXCEEDED` */
export async function openWorkbook(
  { file, head, compression }: OpenInput,
  { maxBytes = maxBytesDefault }: XlsxSpec,
): Promise<Workbook> {
  const { path } = file.range;
  if (compression !== undefined)
    throw unsupported(path, `is compressed with ${compression}; decompress the workbook first`);
  const other = "is not an .xlsx workbook; save it in that format, without a password";
  if (head.toString("hex", 0, 4) === "d0cf11e0")
    throw unsupported(
      path,
      "has a password, or is in the old format .xls; save it as .xlsx, without a password",
    );
  if (!isZip(head)) throw unsupported(path, other);
  const parts = new Map<string | undefined, ZipEntry>();
  // Only the parts that are read count towards the limit.
  for await (const entry of zipEntries(file, { maxBytes: Number.POSITIVE_INFINITY }))
    parts.set(partName("", entry.name), entry);
  const partOf = (name: string): ZipEntry => {
    if (!parts.has(name)) throw corrupt(file.range, `it lacks ${name}`);
    return parts.get(name)!;
  };
  const read: ReadPart = async (name, listener) => {
    const entry = parts.get(name);
    if (entry === undefined) return;
    checkSize({ file, maxBytes }, entry, heldShare);
    for await (const _ of parsePart(file, entry, listener));
  };
  const main =
    (await linksOf("", read)).find(({ type }) => type === "officeDocument")?.part ?? "/xl/workbook.xml";
  const links = await linksOf(main, read);
  const linked = (wanted: string): string | undefined => links.find(({ type }) => type === wanted)?.part;
  if (!main.endsWith(".xml") || linked("worksheet") === undefined) throw unsupported(path, other);
  const sheets: Sheet[] = [];
  let epoch: Workbook["epoch"] = 1900;
  await read(main, {
    open(element, attributes) {
      if (element === "workbookPr" && /^(?:1|true)$/.test(attributes()["date1904"] ?? "")) epoch = 1904;
      if (element !== "sheet") return;
      const { name = "", state = "visible", ...others } = attributes();
      const id = Object.entries(others).find(([key]) => localName(key) === "id")?.[1];
      const link = links.find((each) => each.id === id && each.type === "worksheet");
      if (link !== undefined)
        sheets.push({ name: unescaped(name), isHidden: state !== "visible", entry: partOf(link.part) });
    },
  });
  const key = JSON.stringify([file.range, maxBytes, parts.get(linked("sharedStrings"))]);
  const [texts, kinds] = [
    await textsOf(linked("sharedStrings"), read, key),
    await kindsOf(linked("styles"), read),
  ];
  return { file, sheets, epoch, texts, kinds, maxBytes };
}

/** Refuses a part by its stated size, before it is unpacked. The zip reader refuses one that outgrows that size. */
export function checkSize(
  { file, maxBytes }: Pick<Workbook, "file" | "maxBytes">,
  { name, uncompressedSize }: ZipEntry,
  share = 1,
): void {
  if (uncompressedSize <= maxBytes * share) return;
  const { path } = file.range;
  const message = `${inputName(path)} is too large: its ${name} unpacks to ${uncompressedSize} bytes, and the limit is ${Math.floor(maxBytes * share)}; if that is expected, use xlsx({ maxBytes: ${uncompressedSize / share} })`;
  throw new FanfoldError("LIMIT_EXCEEDED", message, { details: { path, retry: "never" } });
}

function partName(folder: string, target: string): string {
  return posix.resolve("/", folder, target.replaceAll("\\", "/")).toLowerCase();
}

interface Link {
  readonly id: string;
  readonly type: string;
  readonly part: string;
}

/** Returns the parts that a part refers to. The archive itself has the name "". */
async function linksOf(name: string, read: ReadPart): Promise<readonly Link[]> {
  const { dir, base } = posix.parse(name);
  const links: Link[] = [];
  await read(partName(dir, `_rels/${base}.rels`), {
    open(element, attributes) {
      if (element !== "Relationship") return;
      const { Id: id = "", Type: type = "", Target: target = "" } = attributes();
      links.push({ id, type: posix.basename(type), part: partName(dir, unescaped(target)) });
    },
  });
  return links;
}

/** A workbook is inspected several times before it is read, and its texts take most of that time. */
let latest: { readonly key: string; readonly texts: WeakRef<readonly string[]> } | undefined;

async function textsOf(name: string | undefined, read: ReadPart, key: string): Promise<readonly string[]> {
  const known = latest?.key === key ? latest.texts.deref() : undefined;
  if (known !== undefined) return known;
  const texts: string[] = [];
  const text = new CellText();
  await read(name, {
    open: (element) => text.pass(element, true),
    text: (part) => text.add(part),
    close: (element) => (element === "si" ? texts.push(text.take()) : text.pass(element, false)),
  });
  latest = { key, texts: new WeakRef(texts) };
  return texts;
}

async function kindsOf(name: string | undefined, read: ReadPart): Promise<readonly NumberKind[]> {
  const codes = new Map<number, string>();
  const ids: number[] = [];
  // Named styles and conditional formats have elements of the same names.
  const parents: string[] = [];
  await read(name, {
    open(element, attributes) {
      // Of the variants of an element (ECMA-376, part 3), a reader that knows no extensions takes the fallback.
      const parent = parents.findLast((each) => each !== "AlternateContent" && each !== "Fallback");
      parents.push(element);
      if (element !== (parent === "numFmts" ? "numFmt" : parent === "cellXfs" && "xf")) return;
      const { numFmtId = "0", formatCode = "" } = attributes();
      if (parent === "numFmts") codes.set(Number(numFmtId), unescaped(formatCode));
      else ids.push(Number(numFmtId));
    },
    close: () => parents.pop(),
  });
  return ids.map((id) => numberKindOf(id, codes.get(id)));
}
