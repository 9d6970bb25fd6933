/** Finds the packages that a machine has itself, and names its platform. */
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import type { OutsidePackage } from "@fanfold/protocol";

/** The start of the comment in which a bundle lists the external packages that it imports. */
export const packagesMark = "\n//# fanfoldPackages=";

export function packagesListedIn(code: Uint8Array): readonly OutsidePackage[] {
  const bytes = Buffer.from(code.buffer, code.byteOffset, code.length);
  const at = bytes.lastIndexOf(packagesMark);
  return at < 0
    ? []
    : JSON.parse(bytes.toString("utf8", at + packagesMark.length, bytes.indexOf("\n", at + 1)));
}

/** Returns the copies of a package at the client's path, and in the `node_modules` folders that `cwd` sees. */
export function copiesOf({ name, folder }: OutsidePackage, cwd: string): OutsidePackage[] {
  const places = createRequire(join(cwd, "job.js")).resolve.paths(name) ?? [];
  return [folder, ...places.map((place) => join(place, name))]
    .filter((each) => existsSync(each))
    .map((each) => ({ name, folder: each, version: versionAt(each) }));
}

/** Returns the copy with the wanted version, or else one that can stand in for it. */
export function usableCopyOf(wanted: OutsidePackage, cwd: string): OutsidePackage | undefined {
  const copies = copiesOf(wanted, cwd);
  return (
    copies.find(({ version }) => version === wanted.version) ??
    copies.find(
      ({ folder, version }) => folder === wanted.folder || seriesOf(version) === seriesOf(wanted.version),
    )
  );
}

/** Whether one of the packages has no usable copy here. */
export function lacksPackages(packages: readonly OutsidePackage[], cwd: string): boolean {
  return packages.some((wanted) => usableCopyOf(wanted, cwd) === undefined);
}

/** Returns the version of the package in a folder; an empty string if it has none. */
export function versionAt(folder: string): string {
  try {
    return String(
      (JSON.parse(readFileSync(join(folder, "package.json"), "utf8")) as { version?: unknown }).version ?? "",
    );
  } catch {
    return "";
  }
}

/** Returns the part of a version that semantic versioning keeps compatible: `2` for 2.1.0, `0.34` for 0.34.1. */
function seriesOf(version: string): string {
  return /^(?:0\.)*\d+/.exec(version)?.[0] ?? version;
}

/** Returns npm's `os`, `cpu` and, on Linux, `libc` of this process, as in `linux-x64-glibc`. */
export function ownPlatform(): string {
  const { platform, arch } = process;
  if (platform !== "linux") return `${platform}-${arch}`;
  const loaded = existsSync("/proc/self/maps") ? readFileSync("/proc/self/maps", "latin1") : "";
  return `linux-${arch}-${loaded.includes("/ld-musl-") ? "musl" : "glibc"}`;
}

/**
 * Separates a platform from Node's ABI version, as in `linux-x64-glibc+abi115`. A worker of the previous release adds
 * it only if the `except` of the question lists the mark itself.
 */
export const abiMark = "+abi";
