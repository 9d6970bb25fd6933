/** Chooses the Node that a packed job brings. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, realpathSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { FanfoldError } from "@fanfold/job";

export interface PackedNode {
  readonly program: string;
  readonly licence: string;
  /** Such as `linux-x64-glibc`. */
  readonly platform: string;
  /** The version of the interface for addons, if the folder has Node's headers. */
  readonly abi: string | undefined;
}

const remedy =
  "Download the archive of Node for the cluster's hosts from nodejs.org, such as node-v26.15.1-linux-x64.tar.xz, and pass it with --node.";
/** Where Node's archives and Linux packages keep the licence. */
const licences = [
  "LICENSE",
  "share/doc/node/LICENSE",
  "share/doc/nodejs/LICENSE",
  "share/licenses/nodejs/LICENSE",
];
/** By the field `e_machine` of an ELF file. */
const cpus: Readonly<Record<number, string>> = { 21: "ppc64", 62: "x64", 183: "arm64" };

/**
 * @param given an archive of Node, or its unpacked folder. Default: the running Node.
 * @param dir a temporary folder
 * @throws `USAGE`
 */
export function packedNodeOf(given: string | undefined, dir: string): PackedNode {
  const { bun, deno } = process.versions;
  const isShared = Object.entries(process.config?.variables ?? {}).some(
    ([name, value]) => name.startsWith("node_shared") && value === true,
  );
  if (given === undefined && (isShared || (bun ?? deno) !== undefined))
    throw unfit(process.execPath, isShared ? "it needs libraries of this machine" : "it is not Node");
  const program =
    given === undefined ? realpathSync(process.execPath) : join(folderOf(given, dir), "bin/node");
  const [shown, home] = [given ?? program, dirname(dirname(program))];
  if (!existsSync(program)) throw unfit(shown, "it has no bin/node");
  const platform = platformOf(readFileSync(program));
  if (platform === undefined) throw unfit(shown, "it is not for Linux on x64, arm64 or ppc64");
  const licence = licences.map((name) => join(home, name)).find((path) => existsSync(path));
  if (licence === undefined) throw unfit(shown, "its file LICENSE was not found");
  const header = join(home, "include/node/node_version.h");
  const text = existsSync(header) ? readFileSync(header, "utf8") : "";
  return { program, licence, platform, abi: /^#define NODE_MODULE_VERSION (\d+)/m.exec(text)?.[1] };
}

function folderOf(given: string, dir: string): string {
  if (!existsSync(given)) throw unfit(given, "it does not exist");
  if (statSync(given).isDirectory()) return given;
  const folder = join(dir, "node");
  mkdirSync(folder);
  try {
    execFileSync("tar", ["-xf", resolve(given), "-C", folder], { stdio: "pipe" });
  } catch (error) {
    throw unfit(given, `tar cannot unpack it (${(error as Error).message.trim().split("\n").at(-1)})`);
  }
  return join(folder, readdirSync(folder).find((name) => existsSync(join(folder, name, "bin"))) ?? "");
}

function platformOf(program: Buffer): string | undefined {
  const cpu = program.toString("latin1", 0, 4) === "\x7fELF" ? cpus[program.readUInt16LE(18)] : undefined;
  // The path of the dynamic loader is near the start.
  const libc = program.subarray(0, 64 * 1024).includes("/ld-musl-") ? "musl" : "glibc";
  return cpu && `linux-${cpu}-${libc}`;
}

function unfit(path: string, why: string): FanfoldError {
  return new FanfoldError("USAGE", `${path} cannot be the Node of a packed job: ${why}. ${remedy}`);
}
