/**
 * Chooses the members of one archive by their names. As in a folder, markers and names that start with "." are read only if a glob
 * spells out their first character. Other names that start with "_" are read, because web sites and source code are full of them.
 */
import { posix } from "node:path";
import type { ArchiveSpec, Warn } from "@fanfold/job";
import { inputName } from "@fanfold/stores";
import { isMarker } from "../marker-names.js";

/** The memory for the names that are kept to find repetitions. Later names are only compared with those. */
const keptBytesMax = 32 * 1024 * 1024;
const bytesPerEntry = 48;
const hiddenName = /(?<=^|\/)(?!\.\.?\/)[._][^/]*/g;

export interface MemberChoice {
  has(name: string): boolean;
  /** Warns if a member is read for the second time, or is left out although it may hold data. */
  see(name: string): void;
}

/** Returns a member's name as extracting it would give it. */
export function plainName(name: string): string {
  return name.replace(/^(?:\.?\/)+/, "");
}

export async function memberChoice(path: string, spec: ArchiveSpec, warn: Warn): Promise<MemberChoice> {
  const verdictOf = await verdictsOf(spec);
  const names = new Set<string>();
  const extensions = new Set<string>();
  /** The first hidden member with each extension. */
  const hidden = new Map<string, string>();
  let keptBytes = 0;
  return {
    has: (name) => verdictOf(plainName(name)) === "read",
    see(given) {
      const name = plainName(given);
      const verdict = verdictOf(name);
      if (verdict === "unwanted") return;
      const extension = posix.extname(name).toLowerCase();
      if (verdict === "read") extensions.add(extension);
      else if (mayBeData(name)) hidden.getOrInsert(extension, name);
      // Nothing in an archive is checked against a folder such as `_delta_log`.
      const isInLog = verdict === "hidden" && /(?:^|\/)_[^/]*\//.test(name) && mayBeData(name);
      const left = isInLog ? name : extension !== "" && extensions.has(extension) && hidden.get(extension);
      if (left)
        warn({
          code: "DATA_LEFT_OUT",
          topic: "hidden members",
          text: `${inputName(path)} has hidden members, such as ${left}, which are not read; to read them, spell out the "." or "_" in the option only of inArchives, or exclude them there with "!"`,
        });
      if (verdict !== "read") return;
      if (names.has(name))
        warn({
          code: "INPUT_REPEATED",
          topic: "repeated members",
          text: `${inputName(path)} has ${name} more than once, and every version is read; to read only the last, extract the archive`,
        });
      keptBytes += name.length + bytesPerEntry;
      if (keptBytes <= keptBytesMax) names.add(name);
    },
  };
}

async function verdictsOf({
  only = [],
}: ArchiveSpec): Promise<(name: string) => "read" | "hidden" | "unwanted"> {
  const { default: picomatch } = await import("picomatch");
  // The flag lets wildcards match a line break.
  const matcher = (glob: string, dot: boolean): ((name: string) => boolean) => {
    const matches = picomatch(glob, { windows: false, flags: "s", dot });
    // No wildcard matches the parts "." and "..", which unzip drops too.
    return (name) => matches(name) || matches(name.replace(/(?<=^|\/)\.\.?\/+/g, ""));
  };
  // "!(a|b)" is a pattern for a name, and no exclusion.
  const isExclusion = (glob: string): boolean => /^![^(]/.test(glob);
  const exclusions = only.filter(isExclusion).map((glob) => matcher(glob.slice(1), true));
  const globs = only.filter((glob) => !isExclusion(glob)).map((glob) => matcher(glob, false));
  return (name) => {
    const matching = globs.filter((matches) => matches(name));
    if (exclusions.some((matches) => matches(name)) || (globs.length > 0 && matching.length === 0))
      return "unwanted";
    // A glob spells out a character if it does not match with another one in its place.
    const masked = name.replace(hiddenName, (part) => (isHidden(part) ? `\ufffd${part.slice(1)}` : part));
    return masked === name || matching.some((matches) => !matches(masked)) ? "read" : "hidden";
  };
}

function isHidden(part: string): boolean {
  return part.startsWith(".") || isMarker(part);
}

function mayBeData(name: string): boolean {
  const part = name.match(hiddenName)!.find(isHidden)!;
  return part.startsWith(".") ? !isMarker(part) : !name.endsWith(part);
}
