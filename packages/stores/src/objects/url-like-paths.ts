/** Advises on paths such as `s3:/bucket/key` and `dbfs:/table`, which name a local folder although they were meant as URLs. */
import { relative, sep } from "node:path";
import { type FanfoldError, type Warning, withCode } from "@fanfold/job";
import { adviceOn, isBuiltIn, isInStore, isWebScheme } from "../places/object-place.js";

/** Returns one warning per scheme. The locations may be resolved already. */
export function urlLikeWarnings(locations: readonly (string | null | undefined)[]): readonly Warning[] {
  return withCode("SETUP_PROBLEM", [
    ...new Set(locations.flatMap((location) => textOn(location ?? "") ?? [])),
  ]);
}

/** Returns the same advice for an input that was not found. */
export function urlLikeHint({ code, details }: FanfoldError): string | undefined {
  return code === "INPUT_NOT_FOUND" ? textOn(String(details["path"])) : undefined;
}

/** The text leaves out the rest of the path, which may hold a password. */
function textOn(location: string): string | undefined {
  if (!location.includes(":") || isInStore(location)) return undefined;
  // A single letter is a drive.
  const scheme = /^([a-z][a-z0-9+.-]+):$/i.exec(firstName(location))?.[1];
  if (scheme === undefined) return undefined;
  const advice =
    isBuiltIn(scheme) || isWebScheme(scheme) || scheme === "hdfs"
      ? ` Write ${scheme}:// with two slashes; path.join() removes one of them.`
      : adviceOn(scheme) || " Give the path of a mounted folder, or the URL of a store, with two slashes.";
  return `A path that begins with ${scheme}:/ is not a URL, but names the local folder "${scheme}:".${advice}`;
}

function firstName(path: string): string {
  try {
    return relative(".", path).split(sep)[0]!;
  } catch {
    // The working directory has been removed, which absolute paths do not need.
    return "";
  }
}
