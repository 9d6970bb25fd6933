/**
 * Points a bundle at this machine's copies of its packages and files. The bundle refers to them by their paths on the
 * client. If they are elsewhere here, a copy of the bundle with the new paths is loaded.
 */

import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { warnJob } from "@fanfold/job";
import type { OutsidePackage } from "@fanfold/protocol";
import { copiesOf, packagesListedIn, usableCopyOf, versionAt } from "../sent/own-packages.js";
import {
  archiveDirOf,
  archiveIdOf,
  movedPathOf,
  rootDeclaration,
  rootDirOf,
  sentListOf,
} from "../sent/sent-list.js";

export interface LocatedBundle {
  /** The file to import. */
  readonly path: string;
  /** A sentence on each package that is missing or incompatible. The job may not need it, as with an optional dependency. */
  readonly missing: readonly string[];
  /** The name and the version of each package on this machine, and the digest of each file that the job brings. */
  readonly packages: readonly string[];
}

export function withOwnPackages(bundlePath: string): LocatedBundle {
  const missing: string[] = [];
  const code = readFileSync(bundlePath);
  const sent = sentListOf(code);
  const sentDir = sent?.packages && archiveDirOf(bundlePath, sent.packages);
  const sentFolders = new Map(sentDir !== undefined && existsSync(sentDir) ? sent?.packages?.folders : []);
  const found = packagesListedIn(code).map((wanted) => {
    const own = sentFolders.get(wanted.folder);
    return [
      wanted.folder,
      own === undefined ? folderOf(wanted, missing) : join(sentDir!, own),
      wanted.name,
    ] as const;
  });
  const packages = [
    ...found.map(([, folder, name]) => `${name}@${loadedVersionAt(folder)}`),
    ...(sent?.files ?? []).map(archiveIdOf),
  ];
  const moved = new Map(
    found.flatMap(([from, to]) =>
      from === to ? [] : spellings(from).map((old, at) => [old, spellings(to)[at]!] as const),
    ),
  );
  const root = rootDirOf(bundlePath);
  if (existsSync(root))
    moved.set(
      rootDeclaration,
      rootDeclaration.replace('""', () => JSON.stringify(root)),
    );
  if (moved.size === 0) return { path: bundlePath, missing, packages };
  // Replace in one pass and the longest first, because a package's folder may be inside that of another.
  const pattern = [...moved.keys()].sort((a, b) => b.length - a.length).map(RegExp.escape);
  const text = code.toString().replace(new RegExp(pattern.join("|"), "g"), (old) => moved.get(old)!);
  const path = movedPathOf(bundlePath);
  // Replace the file atomically, because other executors may be reading it.
  writeFileSync(`${path}.${process.pid}`, text);
  renameSync(`${path}.${process.pid}`, path);
  return { path, missing, packages };
}

/** Returns how string literals of the paths and URLs inside a folder begin. The bundler escapes all but ASCII. */
function spellings(folder: string): string[] {
  const escaped = (character: string): string => {
    const [point, hex] = [character.codePointAt(0)!, character.codePointAt(0)!.toString(16).toUpperCase()];
    return point <= 0xff ? `\\x${hex}` : point <= 0xffff ? `\\u${hex.padStart(4, "0")}` : `\\u{${hex}}`;
  };
  return [`${folder}/`, `${pathToFileURL(folder).href}/`].map((text) =>
    JSON.stringify(text)
      .slice(0, -1)
      .replace(/[^ -~]/gu, escaped),
  );
}

const loadedVersions = new Map<string, string>();

/**
 * Returns the version that a package had when this process first looked at it. A process keeps the code that
 * it has loaded, even if another version is installed later.
 */
function loadedVersionAt(folder: string): string {
  return loadedVersions.getOrInsertComputed(folder, versionAt);
}

function folderOf(wanted: OutsidePackage, missing: string[]): string {
  const { name, version, folder } = wanted;
  const found = usableCopyOf(wanted, process.cwd());
  if (found === undefined) {
    const [other] = copiesOf(wanted, process.cwd());
    const what = other === undefined ? "does not have it" : `has ${other.version} in ${other.folder}`;
    const message = `The job needs the package ${name} ${version}, but this worker ${what}. Run "npm install ${name}@${version}" in the worker's working directory, ${process.cwd()}.`;
    missing.push(message);
    return folder;
  }
  if (found.version !== version)
    warnJob({
      code: "SETUP_PROBLEM",
      text: `The job was submitted with ${name} ${version}, and this worker has ${found.version}.`,
    });
  return found.folder;
}
