/**
 * The file `members` next to a replica's log: the members that the replica started with. The log has every change since.
 * Paxos replays the log from these, so they must never be taken from the command line again.
 */
import { FanfoldError } from "@fanfold/job";
import type { Member } from "@fanfold/scheduler";
import { createWhole, type LogFiles } from "./log-files.js";
import { formatUnsupported } from "./log-format.js";

export interface MemberFile {
  readonly members: readonly Member[];
  /** The cluster that the replica was started to join. It is not among `members` then. */
  readonly joins?: string;
  /** Set once the replica has been added to the cluster in `joins`. */
  readonly hasJoined?: true;
  /** The cluster that has replaced this replica's, in a restore or a recovery. The replica must not run again. */
  readonly fencedBy?: string;
  /**
   * The cluster that this replica has replaced in a recovery. Its other members are told so until `untilMs`.
   */
  readonly replaces?: {
    readonly clusterId: string;
    readonly urls: readonly string[];
    readonly untilMs: number;
  };
}

export const memberFileName = "members";
const memberFileFormat = 1;

/** Returns `undefined` for a new folder, and for one of a build without this file. @throws `LOG_CORRUPT`, `FORMAT_UNSUPPORTED` */
export async function readMemberFile(files: LogFiles, dir: string): Promise<MemberFile | undefined> {
  if (!(await files.list()).includes(memberFileName)) return undefined;
  const path = `${dir}/${memberFileName}`;
  const { format, ...file } = parsed(Buffer.from(await files.read(memberFileName)).toString());
  if (typeof format === "number" && format !== memberFileFormat)
    throw formatUnsupported(path, "the list of members", { has: format, reads: [memberFileFormat] });
  const { members } = file;
  const isSound = (member: Member | null): boolean =>
    typeof member?.id === "string" && typeof member.url === "string";
  if (Array.isArray(members) && members.length > 0 && members.every(isSound)) return { ...file, members };
  throw new FanfoldError("LOG_CORRUPT", `The list of members in ${path} is damaged.`, { details: { path } });
}

/** Writes the file atomically and durably. */
export async function writeMemberFile(files: LogFiles, file: MemberFile): Promise<void> {
  const text = `${JSON.stringify({ format: memberFileFormat, ...file })}\n`;
  await (await createWhole(files, memberFileName, Buffer.from(text))).close();
}

function parsed(text: string): Partial<MemberFile> & { readonly format?: unknown } {
  try {
    return JSON.parse(text) ?? {};
  } catch {
    return {};
  }
}
