/**
 * `fanfold pack`: makes a job a Spark application of two files. The archive has these entries:
 *
 * - `node`, with its licence
 * - `runtime`: the files of Fanfold that a driver and its tasks need, and the clouds' identity libraries
 * - `job`: the bundle, and the parts of its packages and files
 * - an empty file whose name is the pack's id, by which `main.py` recognizes the unpacked folder
 */
import { execFile } from "node:child_process";
import { randomUUID } from "node:crypto";
import { cpSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { FanfoldError } from "@fanfold/job";
import { builtInSchemes, outputError } from "@fanfold/stores";
import { temporaryFolder } from "@fanfold/tables";
import { abiMark, unpackArchive } from "@fanfold/worker";
import type { BundleOptions } from "fanfold";
import { broughtToPack } from "fanfold/internal";
import { bundleNameOf, packedName } from "../engine-code.js";
import { JobFolder } from "../job-folder.js";
import { sparkProgramText } from "../spark-programs.js";
import { type PackedNode, packedNodeOf } from "./packed-node.js";

export interface PackOptions extends BundleOptions {
  readonly out: string;
  /** An archive of Node, or its folder. */
  readonly node?: string | undefined;
}

export interface PackedJob {
  readonly main: string;
  readonly archive: string;
  readonly platform: string;
  /** The clouds' identity libraries that the archive has. */
  readonly libraries: readonly string[];
}

const banner = "# A Spark application, written by fanfold pack.";
const command = "packages/cli/bin/fanfold.js";
const task = "packages/runners/dist/bundle/task.mjs";
const ownFiles = [
  ...["package.json", "LICENSE", "dist/THIRD-PARTY-NOTICES.txt", "dist/lazy", "dist/job-entry.js"],
  ...[dirname(command), "packages/cli/dist/bundle", task, "packages/worker/dist/bundle/outer-names.json"],
];

/** @throws `USAGE`, `OUTPUT_EXISTS`, `OUTPUT_UNWRITABLE`, and the errors of bundling the job */
export async function packJob(jobFile: string, options: PackOptions): Promise<PackedJob> {
  // Windows has no permission to execute, which the archive must record.
  if (process.platform === "win32")
    throw new FanfoldError("USAGE", "Jobs cannot be packed on Windows itself: run fanfold in WSL.");
  if (builtInSchemes([options.out]).length > 0)
    throw new FanfoldError(
      "USAGE",
      "--out must be a folder on this machine. Upload its two files afterwards.",
    );
  const [main, archive] = [join(options.out, "main.py"), join(options.out, "fanfold.tar.gz")];
  const taken = [main, archive].find((path) => existsSync(path));
  if (taken !== undefined && !(taken === main && readFileSync(main, "utf8").startsWith(banner)))
    throw new FanfoldError("OUTPUT_EXISTS", `${taken} is not from fanfold pack. Choose another folder.`);
  using dir = temporaryFolder("fanfold-pack-");
  try {
    const [node, home, id] = [
      packedNodeOf(options.node, dir.path),
      join(dir.path, "home"),
      `fanfold-${randomUUID()}`,
    ];
    const libraries = await fill(home, jobFile, { ...options, node, dir: dir.path });
    writeFileSync(join(home, id), "");
    const { platform } = node;
    const pack = { id, platform, command: `runtime/fanfold/${command}`, task: `runtime/fanfold/${task}` };
    const program = sparkProgramText("fanfold_application").replace(
      "\nPACK = None\n",
      `\nPACK = ${JSON.stringify(pack)}\n`,
    );
    await compress(home, archive);
    writeFileSync(main, `${banner}\n${program}`);
    return { main, archive, platform, libraries };
  } catch (error) {
    throw error instanceof FanfoldError ? error : outputError(options.out, error);
  }
}

/** Returns the names of the identity libraries. */
async function fill(
  home: string,
  jobFile: string,
  { node, dir, ...options }: BundleOptions & { readonly node: PackedNode; readonly dir: string },
): Promise<readonly string[]> {
  const root = fileURLToPath(new URL("../../../../", import.meta.resolve("@fanfold/runners/task")));
  const platforms = [node.abi === undefined ? node.platform : `${node.platform}${abiMark}${node.abi}`];
  const { bundle, parts, libraries } = await broughtToPack(jobFile, options, { platforms, dir, root });
  const job = new JobFolder(join(home, "job"));
  mkdirSync(job.path, { recursive: true });
  writeFileSync(join(job.path, packedName), JSON.stringify({ ...bundle, code: undefined }));
  writeFileSync(join(job.path, bundleNameOf(bundle)), bundle.code);
  for (const part of parts) writeFileSync(job.partPath(part.digest), await part.code());
  const sources = new Map(libraries.parts.map((part) => [part.digest, part]));
  await unpackArchive({ parts: libraries.parts.map(({ digest }) => digest) }, join(home, "runtime"), {
    fetch: (digest) => sources.get(digest)!.code(),
  });
  const copy = (from: string, to: string): void =>
    cpSync(from, join(home, to), { recursive: true, dereference: true });
  for (const name of ownFiles) copy(join(root, name), join("runtime/fanfold", name));
  copy(node.program, "node/bin/node");
  copy(node.licence, "node/LICENSE");
  return libraries.names;
}

async function compress(home: string, archive: string): Promise<void> {
  const unfinished = resolve(`${archive}.${process.pid}`);
  mkdirSync(dirname(archive), { recursive: true });
  const run = promisify(execFile);
  try {
    // Another user may unpack the archive and a third one run it.
    await run("chmod", ["-R", "a+rX", home]);
    // The variable keeps the tar of macOS from adding files with extended attributes.
    await run("tar", ["-czf", unfinished, "-C", home, "."], {
      env: { ...process.env, COPYFILE_DISABLE: "1" },
    });
    renameSync(unfinished, archive);
  } finally {
    rmSync(unfinished, { force: true });
  }
}
