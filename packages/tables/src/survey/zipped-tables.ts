/** Chooses the members of zip archives that a guess reads. They are then surveyed like the files of a folder. */

import { beginningOf, ColumnNames, folderValues, type MemberRange, memberRanges } from "@fanfold/formats";
import {
  type ArchiveSpec,
  FanfoldError,
  type GuessOptions,
  guessCall,
  type InputRange,
  inArchives,
  optionsFor,
  textLines,
  withoutQuery,
} from "@fanfold/job";
import { signatureOf } from "@fanfold/stores";
import { isDocumentation } from "../input/documentation.js";
import { extensionOf, signatureBytes } from "./mixed-formats.js";
import { type Note, warning } from "./notes.js";

export interface ZippedTables {
  readonly members: readonly InputRange[];
  /** The options with which `inArchives` reads just those members. */
  readonly archives: ArchiveSpec;
  readonly notes: readonly Note[];
}

const tableExtension = /^\.(?:csv|tsv|(?:nd|geo)?json|jsonl|parquet|arrows?|avro|feather|xls[xm])\b/i;
const documentation = /(?:^|\/)(?:read_?me|licen[cs]e(?![a-z]))[^/]*\.txt$|^__MACOSX\//i;
/** Matches `LicenseTerms.txt`, but also `licensees.txt`. */
const licenceOrData = /(?:^|\/)licen[cs]e[^/]*\.txt$/i;

/** A workbook is a zip archive too. Its parts may be in any order, so its first bytes do not tell. */
export async function zipKindOf(
  file: InputRange,
  start: Buffer,
): Promise<"workbook" | "archive" | undefined> {
  if (start.toString("latin1", 0, 2) !== "PK" || signatureOf(start) === undefined) return undefined;
  if (/^\.xls[xm]$/i.test(extensionOf(file))) return "workbook";
  const names = (await memberRanges(file, { maxBytes: Number.POSITIVE_INFINITY }))?.map(({ name }) => name);
  if (names?.includes("xl/workbook.xml")) return "workbook";
  // These members mark other office documents.
  return names?.some((name) => name === "[Content_Types].xml" || name === "mimetype") === false
    ? "archive"
    : undefined;
}

/**
 * Returns undefined unless the files are zip archives.
 * @throws `INPUT_UNSUPPORTED` for members of several formats, or if there is none to read
 */
export async function zippedTables(
  files: readonly InputRange[],
  given: GuessOptions,
  skipsBadFiles = false,
): Promise<ZippedTables | undefined> {
  if (tableExtension.test(extensionOf(files[0]!))) return undefined;
  const spec = inArchives(textLines(), optionsFor("inArchives", given)).reader.archives!;
  const lists: MemberRange[][] = [];
  for (const file of files) {
    try {
      if ((await zipKindOf(file, await beginningOf(file, signatureBytes))) === "archive")
        lists.push((await memberRanges(file, spec))!);
      else if (!skipsBadFiles || extensionOf(file) !== ".zip") return undefined;
    } catch (error) {
      if (!skipsBadFiles) throw withLimitCall(error);
    }
  }
  if (lists.length === 0) return undefined;
  const all = lists.flat();
  const isTable = (member: MemberRange): boolean => tableExtension.test(extensionOf(member));
  const data = all.filter(({ name }) => !isDocumentation(name) && !documentation.test(name));
  const members =
    spec.only !== undefined ? all : data.some(isTable) ? data.filter(isTable) : await withoutLicences(data);
  if (members.length === 0) throw await noMembers(files[0]!, spec);
  checkOneFormat(files[0]!, members);
  const notes: Note[] =
    folderValues(`/${members[0]!.name}`).size === 0
      ? []
      : [
          warning(
            "DATA_LEFT_OUT",
            `the folders of members such as ${members[0]!.name} give no columns. To read a partitioned table, extract the archive.`,
          ),
        ];
  if (members.length === all.length) return { members, archives: spec, notes };
  const chosen = new Set(members);
  const others = all.filter((member) => !chosen.has(member) && !member.name.startsWith("__MACOSX/"));
  if (others.length > 0) notes.push(await omissionNote(members[0]!, others));
  const globs = new Set(members.map(globOf));
  const exclusions = all.flatMap((member) =>
    !chosen.has(member) && globs.has(globOf(member)) ? `!${exactGlob(member)}` : [],
  );
  return { members, archives: { ...spec, only: [...new Set([...globs, ...exclusions])] }, notes };
}

async function headerOf(member: MemberRange): Promise<string> {
  return (await beginningOf(member, signatureBytes).catch(() => "")).toString().split(/[\r\n]/, 1)[0]!;
}

/** Leaves out the members that may be licences by their names, if they begin with prose and the others with cells. */
async function withoutLicences(members: readonly MemberRange[]): Promise<readonly MemberRange[]> {
  const hasCells = async (member: MemberRange): Promise<boolean> =>
    /[\t|]|[,;](?! )/.test(await headerOf(member));
  const doubtful = members.filter(({ name }) => licenceOrData.test(name));
  const other = members.find(({ name }) => !licenceOrData.test(name));
  if (doubtful.length === 0 || other === undefined || !(await hasCells(other))) return members;
  const licences = new Set<MemberRange>();
  for (const member of doubtful) if (!(await hasCells(member))) licences.add(member);
  return members.filter((member) => !licences.has(member));
}

/** How many of the members that are left out are compared with the first one. */
const comparedMax = 32;

/** Names the members that are left out. One is taken for data if it has the header of those that are read, or the name of a table. */
async function omissionNote(first: MemberRange, others: readonly MemberRange[]): Promise<Note> {
  const header = await headerOf(first);
  const texts = others.filter((member) => /^(?:\.(?:txt|log)\b|$)/i.test(extensionOf(member)));
  let data = others.find((member) => /^\.(?:data?|tab|psv|zip|xls|ods)\b/i.test(extensionOf(member)));
  for (const member of texts.slice(0, comparedMax))
    if (data === undefined && (await headerOf(member)) === header) data = member;
  const names = new ColumnNames(others.map(({ name }) => name));
  const example = data ?? texts.find(({ name }) => !isDocumentation(name)) ?? others[0]!;
  return warning(
    data === undefined ? "EXTRAS_LEFT_OUT" : "DATA_LEFT_OUT",
    `the archive is read without ${names}. To read another member, use ${guessCall({ only: exactGlob(example) })}`,
  );
}

function checkOneFormat(archive: InputRange, members: readonly MemberRange[]): void {
  const formatOf = (member: MemberRange): string =>
    tableExtension
      .exec(extensionOf(member))?.[0]
      .toLowerCase()
      .replace(/.*json.*/, ".json") ?? "";
  const globs = new Map<string, Set<string>>();
  // The format of the largest member is the likeliest choice.
  for (const member of members.toSorted((a, b) => b.fileBytes - a.fileBytes))
    globs.getOrInsert(formatOf(member), new Set()).add(globOf(member));
  if (globs.size === 1) return;
  const calls = [...globs.values()].map(([...only]) =>
    guessCall({ only: only.length === 1 ? only[0] : only }),
  );
  throw new FanfoldError(
    "INPUT_UNSUPPORTED",
    `${withoutQuery(archive.path)} has members of ${globs.size} formats, and a reader reads only one. Choose with ${calls.join(" or ")}`,
  );
}

async function noMembers(archive: InputRange, { only, ...limits }: ArchiveSpec): Promise<FanfoldError> {
  const [largest] = ((await memberRanges(archive, limits)) ?? []).sort((a, b) => b.fileBytes - a.fileBytes);
  const advice =
    largest === undefined
      ? ""
      : ` To read its largest member, use ${guessCall({ only: exactGlob(largest) })}`;
  const wanted = only === undefined ? "with data" : `that matches ${only.join(", ")}`;
  return new FanfoldError(
    "INPUT_UNSUPPORTED",
    `${withoutQuery(archive.path)} has no member ${wanted}.${advice}`,
  );
}

function withLimitCall(error: unknown): unknown {
  if (!(error instanceof FanfoldError) || error.code !== "LIMIT_EXCEEDED") return error;
  const message = error.message.replace(
    /raise the option (\w+) of inArchives/,
    (_, option: string) => `use ${guessCall({ [option]: Number.MAX_SAFE_INTEGER })}`,
  );
  return new FanfoldError(error.code, message, { details: error.details });
}

function globOf(member: MemberRange): string {
  return extensionOf(member) === "" ? exactGlob(member) : `**/*${extensionOf(member)}`;
}

function exactGlob({ name }: MemberRange): string {
  return name.replace(/[\\*?[\]{}()!+@|"]/g, "\\$&");
}
