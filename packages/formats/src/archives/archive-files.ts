/** Reads the members of archives as input files, and divides large archives among tasks. */
import { setImmediate as endOfTurn } from "node:timers/promises";
import { type ArchiveSpec, type InputRange, type ReaderSpec, readerFacts, type Warn } from "@fanfold/job";
import { inputName, recordBytesMax } from "@fanfold/stores";
import { inputOf, type OpenInput, openRange } from "../open-input.js";
import { isFirstWarning } from "../reader-warning.js";
import { fill, type Member, memberPath } from "./archive-member.js";
import { memberChoice, plainName } from "./member-choice.js";
import { MemberFile } from "./member-file.js";
import { tarMembers } from "./tar-members.js";
import { isZip, zipMembers } from "./zip-members.js";

/** The beginning of a member that is held in memory, because text readers look ahead and go back. */
const heldBytesMax = 16 * 1024 * 1024;
/** Each task reads a zip archive's whole directory, so their number is limited. */
const zipPartsMax = 64;
const membersPerTurn = 256;

/** A member to read. `use` gives its input to `read`, and closes it afterwards. */
export interface ArchivedFile {
  readonly path: string;
  use<T>(read: (input: OpenInput) => AsyncIterable<T>): AsyncGenerator<T, void, undefined>;
}

/** Yields the chosen members that begin in the archive's range, and `undefined` for other work. */
export async function* archivedFiles(
  archive: OpenInput,
  reader: ReaderSpec,
  warn: Warn,
): AsyncGenerator<ArchivedFile | undefined, void, undefined> {
  const spec = reader.archives!;
  const { range } = archive.file;
  const { unit } = readerFacts[reader.kind];
  const choice = await memberChoice(range.path, spec, warn);
  const [isZipped, isWhole] = [isZip(archive.head), range.end - range.start === range.fileBytes];
  let [example, chosen]: [string | undefined, number] = [undefined, 0];
  const onLink = (name: string): void => {
    if (!choice.has(name)) return;
    const text = `${inputName(range.path)} has hard links, such as ${name}, which cannot be read; tar --hard-dereference stores them as files`;
    warn({ code: "DATA_LEFT_OUT", topic: "hard link", text });
  };
  const members = isZipped
    ? zipMembers(archive.file, spec, range.start === 0 ? choice.see : undefined)
    : tarMembers(archive, spec, onLink);
  for await (const member of members) {
    const name = member && plainName(member.name);
    // `archiveCuts` has seen the names of a tar file that is divided.
    if (name !== undefined && !isZipped && isWhole) choice.see(name);
    example ??= name;
    if (member === undefined || !choice.has(name!)) {
      yield undefined;
      continue;
    }
    chosen += 1;
    // An empty file has no records, unless it is one.
    if (member.bytes === 0 && unit !== "file") continue;
    const path = memberPath(range.path, name!);
    yield { path, use: (read) => using({ archive, member, path, reader }, read) };
  }
  if (chosen > 0 || !isWhole) return;
  if (example === undefined)
    warn({ code: "INPUT_EMPTY", topic: "no members", text: `${inputName(range.path)} has no files` });
  else
    warn({
      code: "INPUT_EMPTY",
      topic: "no members",
      text: `inArchives reads no member of ${inputName(range.path)}, which has paths such as ${example}; a glob for any depth looks like "**/*.html"`,
    });
}

interface Opening {
  readonly archive: OpenInput;
  readonly member: Member;
  readonly path: string;
  readonly reader: ReaderSpec;
}

async function* using<T>(
  { archive, member, path, reader }: Opening,
  read: (input: OpenInput) => AsyncIterable<T>,
): AsyncGenerator<T, void, undefined> {
  // Formats with row groups have their index at the end.
  const needsAll = readerFacts[reader.kind].unit === "group" && member.bytes <= recordBytesMax;
  const held = Buffer.allocUnsafe(needsAll ? member.bytes : Math.min(member.bytes, heldBytesMax));
  const rest = await member.open();
  try {
    await fill(rest, held);
    const range = { path, start: 0, end: member.bytes, fileBytes: member.bytes, modifiedMs: 0 };
    const input = await inputOf(new MemberFile(range, { held, rest }, archive.file), "as" in reader);
    try {
      yield* read(input);
    } finally {
      input.close();
    }
  } finally {
    await rest.close?.();
  }
}

/**
 * Returns where to divide an uncompressed archive. A tar file has no index, so all its headers are read.
 * @param mayWalk false if that would take too long, so that a tar file stays whole
 */
export async function archiveCuts(
  spec: ArchiveSpec,
  {
    file,
    wanted,
    mayWalk,
  }: { readonly file: InputRange; readonly wanted: readonly number[]; readonly mayWalk: boolean },
  warn: Warn,
): Promise<readonly number[]> {
  using archive = await openRange(file);
  const stride = Math.ceil((wanted.length + 1) / zipPartsMax);
  if (isZip(archive.head)) return wanted.filter((_, index) => (index + 1) % stride === 0);
  if (!mayWalk) return [];
  const cuts: number[] = [];
  const choice = await memberChoice(file.path, spec, (warning) => {
    if (isFirstWarning(file, warning.topic!)) warn(warning);
  });
  let [next, count] = [0, 0];
  for await (const member of tarMembers(archive, spec)) {
    if (++count % membersPerTurn === 0) await endOfTurn();
    if (member === undefined) continue;
    choice.see(member.name);
    if (next === wanted.length || member.start < wanted[next]!) continue;
    cuts.push(member.start);
    while (wanted[next]! <= member.start) next += 1;
  }
  return cuts;
}
