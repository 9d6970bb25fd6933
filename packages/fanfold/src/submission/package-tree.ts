/**
 * Collects installed packages and their dependencies into an archive for the workers' platforms. Each package gets its
 * own `node_modules` with links to its dependencies, as in pnpm's layout, so it finds exactly the versions that it
 * finds here. Packages with the binaries of other platforms are fetched with npm.
 */
import { execFile } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, realpathSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { FanfoldError } from "@fanfold/job";
import { type ArchiveBuilder, abiMark, ownPlatform } from "@fanfold/worker";
import { abiOf, addonsIn, isPrebuiltFor, leftOut } from "./native-addons.js";

type Ranges = Readonly<Record<string, string>>;

interface Manifest extends Partial<Readonly<Record<"os" | "cpu" | "libc", string | readonly string[]>>> {
  readonly version?: string;
  readonly dependencies?: Ranges;
  readonly optionalDependencies?: Ranges;
  readonly peerDependencies?: Ranges;
}

export interface TreeOptions {
  /** As `ownPlatform` names them, followed by `abiMark` and the ABI version if that is known. */
  readonly platforms: readonly string[];
  /** The job's folder, whose `.npmrc` names the registry. */
  readonly project: string;
  /** A temporary folder, which must stay until the archive is sent. */
  readonly dir: string;
}

const remedy =
  "Submit the job from such a machine, or install the package in the workers' working directory.";
const npmTimeoutMs = 600_000;

export class PackageTree {
  /** One for each package that is sent, although some workers cannot load its addon. It may work without it. */
  readonly warnings: string[] = [];
  readonly #archive: ArchiveBuilder;
  readonly #options: TreeOptions;
  readonly #platforms: readonly string[];
  readonly #foreign: readonly string[];
  /** The path in the archive of each package, by its real folder. */
  readonly #paths = new Map<string, string>();
  readonly #hoisted = new Set<string>();
  #fetches = 0;

  constructor(archive: ArchiveBuilder, options: TreeOptions) {
    this.#archive = archive;
    this.#options = options;
    this.#platforms = [...new Set(options.platforms.map((each) => each.split(abiMark)[0]!))];
    this.#foreign = this.#platforms.filter((platform) => platform !== ownPlatform());
  }

  /**
   * Adds a package with all that it depends on, and returns its path in the archive. An optional package that cannot
   * run on the workers is left out.
   *
   * @throws `JOB_BUNDLE_FAILED` if a package that is needed has no build for a platform; the errors of `ArchiveBuilder`
   */
  async add(name: string, given: string, isOptional: boolean): Promise<string | undefined> {
    const folder = realpathSync(given);
    if (this.#paths.has(folder)) return this.#paths.get(folder);
    const manifest = manifestAt(folder);
    const unfit = this.#platforms.filter((platform) => !this.#runsOn(platform, folder, manifest));
    if (isOptional && unfit.length === this.#platforms.length) return undefined;
    if (!isOptional && unfit.length > 0) {
      const why = isForPlatform(manifest)
        ? "it is made for another platform"
        : `it has to be compiled, and was compiled for ${ownPlatform()}`;
      throw noBuild(name, manifest, unfit[0]!, why);
    }
    const [problem] = this.#options.platforms.flatMap((each) => {
      const [platform = "", abi] = each.split(abiMark);
      return unfit.includes(platform) ? [] : (addonProblem(folder, manifest, { platform, abi }) ?? []);
    });
    if (problem !== undefined)
      this.warnings.push(`The addon of the package ${name} ${manifest.version} ${problem}. ${remedy}`);
    const modules = `${this.#paths.size}/node_modules`;
    const path = `${modules}/${name}`;
    this.#paths.set(folder, path);
    this.#archive.add(folder, path, leftOut);
    // Some packages import others without declaring them, which works in npm's flat layout.
    if (!this.#hoisted.has(name)) this.#archive.links.push([`node_modules/${name}`, path]);
    this.#hoisted.add(name);
    for (const [other, place] of await this.#dependenciesOf(name, folder, manifest)) {
      const isNeeded =
        other in (manifest.dependencies ?? {}) && !(other in (manifest.optionalDependencies ?? {}));
      const target = await this.add(other, place, isOptional || !isNeeded);
      if (target !== undefined && other !== name) this.#archive.links.push([`${modules}/${other}`, target]);
    }
    return path;
  }

  #runsOn(platform: string, folder: string, manifest: Manifest): boolean {
    if (!this.#foreign.includes(platform)) return this.#foreign.length === 0 || fits(manifest, platform);
    if (isForPlatform(manifest)) return fits(manifest, platform);
    const addons = addonsIn(folder);
    return addons.length === 0 || addons.some((path) => isPrebuiltFor(platform, path));
  }

  /** Returns the folders of a package's dependencies by name: the installed ones, and those for other platforms. */
  async #dependenciesOf(name: string, folder: string, manifest: Manifest): Promise<Map<string, string>> {
    const { dependencies, optionalDependencies = {}, peerDependencies } = manifest;
    const found = new Map<string, string>();
    for (const other of Object.keys({
      ...dependencies,
      ...optionalDependencies,
      ...peerDependencies,
    }).sort()) {
      const place = nearest(folder, join("node_modules", other));
      if (place !== undefined) found.set(other, place);
    }
    const builds = (): Manifest[] =>
      Object.keys(optionalDependencies)
        .flatMap((other) => (found.has(other) ? manifestAt(found.get(other)!) : []))
        .filter(isForPlatform);
    // A package that has no binaries for this platform needs none for others, and one such as `fsevents` has no siblings.
    const absent = Object.entries(optionalDependencies).filter(([other]) => !found.has(other));
    if (builds().length === 0 || absent.length === 0) return found;
    for (const platform of this.#foreign.filter((each) => !builds().some((build) => fits(build, each)))) {
      const modules = await this.#fetch(Object.fromEntries(absent), platform).catch(
        (error: Error & { stderr?: string }) => {
          throw noBuild(
            name,
            manifest,
            platform,
            `npm has failed: ${(error.stderr || error.message).trim().split("\n", 3).join(" ")}`,
          );
        },
      );
      for (const [other] of absent)
        if (existsSync(join(modules, other))) found.set(other, join(modules, other));
      if (!builds().some((build) => fits(build, platform)))
        throw noBuild(
          name,
          manifest,
          platform,
          "npm has found no binaries for it, or cannot reach the registry",
        );
    }
    return found;
  }

  /** Installs those of the packages that fit a platform, without running their scripts. Returns their `node_modules`. */
  async #fetch(optionalDependencies: Ranges, platform: string): Promise<string> {
    this.#fetches += 1;
    const cwd = join(this.#options.dir, `npm-${this.#fetches}`);
    mkdirSync(cwd, { recursive: true });
    writeFileSync(join(cwd, "package.json"), JSON.stringify({ private: true, optionalDependencies }));
    const settings = nearest(this.#options.project, ".npmrc");
    if (settings !== undefined) symlinkSync(settings, join(cwd, ".npmrc"));
    const [os, cpu, libc] = platform.split("-");
    const target = [`--os=${os}`, `--cpu=${cpu}`, ...(libc === undefined ? [] : [`--libc=${libc}`])];
    const quietly = ["--ignore-scripts", "--no-audit", "--no-fund", "--prefer-offline", "--include=optional"];
    await promisify(execFile)("npm", ["install", `--prefix=${cwd}`, ...target, ...quietly], {
      cwd,
      timeout: npmTimeoutMs,
    });
    return join(cwd, "node_modules");
  }
}

/** Returns the first existing `path` in `folder` or above it. */
export function nearest(folder: string, path: string): string | undefined {
  if (existsSync(join(folder, path))) return join(folder, path);
  return dirname(folder) === folder ? undefined : nearest(dirname(folder), path);
}

export function manifestAt(folder: string): Manifest {
  try {
    return JSON.parse(readFileSync(join(folder, "package.json"), "utf8")) as Manifest;
  } catch {
    // Node loads a folder without a valid manifest too.
    return {};
  }
}

function isForPlatform({ os, cpu, libc }: Manifest): boolean {
  return (os ?? cpu ?? libc) !== undefined;
}

/** Applies npm's rule: a list allows the values that it names, or all but those after a `!`. */
function fits({ os, cpu, libc }: Manifest, platform: string): boolean {
  const own = platform.split("-");
  return [os, cpu, libc].every((given = [], at) => {
    const listed = [given].flat();
    if (listed.includes(`!${own[at]}`)) return false;
    return (
      listed.includes(own[at]!) || listed.includes("any") || listed.every((each) => each.startsWith("!"))
    );
  });
}

/** Returns why a worker can load none of a package's addons, whatever platforms its manifest allows. */
function addonProblem(
  folder: string,
  manifest: Manifest,
  { platform, abi }: { readonly platform: string; readonly abi: string | undefined },
): string | undefined {
  const own = ownPlatform();
  if (platform === own && (abi ?? process.versions.modules) === process.versions.modules) return undefined;
  const all = addonsIn(folder);
  if (all.length === 0) return undefined;
  // A package that cannot be installed here was not compiled here.
  const addons =
    platform === own || !fits(manifest, own) ? all : all.filter((path) => isPrebuiltFor(platform, path));
  if (addons.length === 0) return `was compiled for ${own}, and cannot be loaded by workers on ${platform}`;
  if (abi === undefined || addons.some((path) => (abiOf(folder, path) ?? abi) === abi)) return undefined;
  return `was compiled for one version of Node (ABI ${abiOf(folder, addons[0]!)}), and cannot be loaded by workers with another (ABI ${abi})`;
}

function noBuild(name: string, { version }: Manifest, platform: string, why: string): FanfoldError {
  const message = `The package ${name} ${version} cannot be sent to workers on ${platform}: ${why}. ${remedy}`;
  return new FanfoldError("JOB_BUNDLE_FAILED", message);
}
