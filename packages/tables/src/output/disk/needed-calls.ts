/** Refuses a file system that lacks a call which the commit needs, as some mounts of object stores do. */
import { linkSync, mkdirSync, mkdtempSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { FanfoldError } from "@fanfold/job";
import { atOnce, garbageRemoval, osCodeOf } from "@fanfold/stores";
import { probePrefix } from "./earlier-output.js";
import { existingFolder } from "./made-folders.js";

export type NeededCall = "rename files" | "rename folders" | "make hard links";

const unsupported = ["ENOSYS", "ENOTSUP", "EOPNOTSUPP"];

/** @throws `OUTPUT_UNWRITABLE` */
export function checkCalls(out: string, calls: readonly NeededCall[]): void {
  for (const call of calls) {
    const osCode = refusalOf(out, call);
    if (osCode === undefined) continue;
    const message = `cannot write ${out}: its file system cannot ${call} (${osCode}), which this output's commit needs. Choose another disk. For a mounted bucket, give its location instead, such as s3://bucket/path.`;
    throw new FanfoldError("OUTPUT_UNWRITABLE", message, { details: { path: out, osCode } });
  }
}

/** Returns the code with which the disk of `out` says that it lacks the call. Other errors are left to the real work. */
function refusalOf(out: string, call: NeededCall): string | undefined {
  let probe: string | undefined;
  let codes: readonly string[] = [];
  try {
    probe = mkdtempSync(join(existingFolder(out), probePrefix));
    const [from, to] = [join(probe, "from"), join(probe, "to")];
    if (call === "rename folders") mkdirSync(from);
    writeFileSync(call === "rename folders" ? join(from, "file") : from, "");
    // Linux reports a file system without links as EPERM.
    codes = call === "make hard links" ? [...unsupported, "EPERM"] : unsupported;
    (call === "make hard links" ? linkSync : renameSync)(from, to);
    return undefined;
  } catch (error) {
    return codes.find((code) => code === osCodeOf(error));
  } finally {
    if (probe !== undefined) atOnce(garbageRemoval(probe));
  }
}
