/** Prepares what a job brings besides its code: files, packages and secrets. */
import { createHash } from "node:crypto";
import { existsSync, realpathSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";
import { FanfoldError, shownOption, type WarningOptions, withCode } from "@fanfold/job";
import type { OutsidePackage } from "@fanfold/protocol";
import type { JobSpec } from "@fanfold/scheduler";
import { type Secrets, sealSecrets } from "@fanfold/transport";
import {
  ArchiveBuilder,
  type ArchivePart,
  type SentFile,
  type SentList,
  type SentPackages,
  type SentTotals,
  withSentList,
} from "@fanfold/worker";
import { warnCaller } from "../process-warnings.js";
import type { Bundle, BundleOptions } from "./bundle-job.js";
import { isNamed, packageNames } from "./outside-packages.js";
import { manifestAt, nearest, PackageTree, type TreeOptions } from "./package-tree.js";
import type { SecretOptions } from "./secret-options.js";

/** Bytes to store on the coordinators. */
export type Upload = ArchivePart | { readonly digest: string; readonly code: Uint8Array };

/** The maximum number of `files`. Each adds two digests to the job's spec. */
const pathsMax = 100;

/** The archives of one job. */
export class Brought {
  readonly #bundle: Bundle;
  readonly #options: BundleOptions & WarningOptions;
  readonly #totals: SentTotals = { bytes: 0, files: 0 };
  readonly uploads: ArchivePart[] = [];
  files: readonly SentFile[] = [];
  #packages: SentPackages | undefined;

  constructor(bundle: Bundle, options: BundleOptions & WarningOptions) {
    this.#bundle = bundle;
    this.#options = options;
  }

  /** Adds the option `files`. @throws `USAGE`, `LIMIT_EXCEEDED` */
  async addFiles(): Promise<void> {
    const archives = pathsOf(this.#options, this.#bundle.jobFile).map((path) => {
      const archive = new ArchiveBuilder(this.#totals);
      archive.add(path, basename(path));
      return { path, archive };
    });
    for (const { path, archive } of archives)
      this.files = [...this.files, { path, parts: await this.#pack(archive) }];
  }

  /** @throws the errors of `PackageTree.add` */
  async addPackages(
    packages: readonly OutsidePackage[],
    options: Omit<TreeOptions, "project">,
  ): Promise<void> {
    const project = dirname(this.#bundle.jobFile);
    const archive = new ArchiveBuilder(this.#totals);
    const tree = new PackageTree(archive, { ...options, project });
    const declared = manifestAt(dirname(nearest(project, "package.json") ?? project)).dependencies ?? {};
    const wanted = [...packageNames(this.#options.external ?? []), ...Object.keys(declared)];
    const folders: [string, string][] = [];
    for (const { name, folder } of packages) {
      // Bundled packages often try a native addon, and work without it.
      const path = await tree.add(name, folder, !isNamed(name, wanted));
      if (path !== undefined) folders.push([folder, path]);
    }
    warnCaller(withCode("SETUP_PROBLEM", tree.warnings), this.#options);
    this.#packages = { folders, parts: await this.#pack(archive) };
  }

  async #pack(archive: ArchiveBuilder): Promise<string[]> {
    const parts = await archive.pack();
    this.uploads.push(...parts);
    return parts.map(({ digest }) => digest);
  }

  /** Returns the bundle with the list of its archives, and the fields of a spec that refer to them. */
  finish(more: Pick<SentList, "isInPlace"> = {}): {
    readonly bundle: Bundle;
    readonly fields: Pick<JobSpec, "bundle" | "parts">;
  } {
    const [bundle, files, packages] = [this.#bundle, this.files, this.#packages];
    const parts = [
      ...new Set([...files, ...(packages ? [packages] : [])].flatMap((archive) => archive.parts)),
    ];
    if (parts.length === 0) return { bundle, fields: { bundle: bundle.digest } };
    const folder = realpathSync(dirname(bundle.jobFile));
    const code = withSentList(bundle.code, { folder, files, ...(packages && { packages }), ...more });
    const digest = digestOf(code);
    return { bundle: { ...bundle, code, digest }, fields: { bundle: digest, parts } };
  }
}

/**
 * Returns the bundle for a run on this machine, where the files stay in place. An incremental run lists their digests,
 * because it does not see what native code reads. @throws `USAGE` for a missing file
 */
export async function withFilesInPlace(
  bundle: Bundle,
  options: BundleOptions & WarningOptions & { readonly incremental?: boolean },
): Promise<Bundle> {
  if (pathsOf(options, bundle.jobFile).length === 0 || options.incremental !== true) return bundle;
  const brought = new Brought(bundle, options);
  await brought.addFiles();
  return brought.finish({ isInPlace: true }).bundle;
}

/** Returns the absolute paths of the option `files`, without those inside another. @throws `USAGE`, `LIMIT_EXCEEDED` */
function pathsOf({ files = [] }: BundleOptions, jobFile: string): string[] {
  const paths = [files].flat().map((given) => {
    if (typeof given !== "string" || given === "" || resolve(given) === "/")
      throw new FanfoldError("USAGE", `files must be paths of files or folders, not ${shownOption(given)}.`);
    if (existsSync(given)) return asCodeSeesIt(resolve(given), dirname(jobFile));
    throw new FanfoldError("USAGE", `${resolve(given)} cannot be sent with the job: it does not exist.`);
  });
  if (paths.length > pathsMax)
    throw new FanfoldError(
      "LIMIT_EXCEEDED",
      `A job can bring ${pathsMax} files or folders. Name the folder that contains them.`,
    );
  return [...new Set(paths)].filter((path) => !paths.some((other) => path.startsWith(`${other}/`))).sort();
}

/** Resolves the links in the part of a path that it shares with the job's folder, as Node does for `import.meta.url`. */
function asCodeSeesIt(path: string, folder: string): string {
  const rest = relative(folder, path);
  return rest.split("/")[0] === ".." ? asCodeSeesIt(path, dirname(folder)) : join(realpathSync(folder), rest);
}

/** Returns the sealed secrets to upload, and the field of a spec that refers to them. @throws `USAGE`, `LIMIT_EXCEEDED` */
export function sealedSecretsOf(options: SecretOptions): {
  readonly uploads: readonly Upload[];
  readonly fields: Pick<JobSpec, "secrets">;
} {
  const secrets = secretsOf(options);
  if (Object.keys(secrets).length === 0) return { uploads: [], fields: {} };
  const { sealed: code, key } = sealSecrets(secrets);
  const digest = digestOf(code);
  return { uploads: [{ digest, code }], fields: { secrets: { digest, key } } };
}

/** Returns the values of the option `secrets`, by name. @throws `USAGE`. @internal */
export function secretsOf({ secrets = [] }: SecretOptions): Secrets {
  const isNamed = Array.isArray(secrets) || typeof secrets === "string";
  const entries = isNamed
    ? ([secrets].flat() as string[]).map((name) => [name, process.env[name]] as const)
    : Object.entries(secrets);
  for (const [name, value] of entries) {
    // The name is not quoted, because a user may have given the value by mistake.
    if (!/^[A-Za-z_]\w*$/.test(name))
      throw new FanfoldError(
        "USAGE",
        "A secret must be the name of an environment variable, as in --secret API_KEY, and not its value.",
      );
    if (name.startsWith("FANFOLD_"))
      throw new FanfoldError("USAGE", `${name} cannot be a secret: jobs never get Fanfold's own variables.`);
    if (typeof value !== "string" || value === "")
      throw new FanfoldError(
        "USAGE",
        `The secret ${name} is not set. Export it in the environment that submits the job.`,
      );
    if (value.includes("\0"))
      throw new FanfoldError(
        "USAGE",
        `The secret ${name} contains a null character, which no environment variable can.`,
      );
  }
  return Object.fromEntries(entries) as Secrets;
}

function digestOf(bytes: Uint8Array): string {
  return createHash("sha256").update(bytes).digest("hex");
}
