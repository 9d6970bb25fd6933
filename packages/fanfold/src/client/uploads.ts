/** Decides which packages a cluster needs for a job, and stores what the job brings on the coordinators. */
import { FanfoldError, type WarningOptions } from "@fanfold/job";
import type { WorkerQuestion } from "@fanfold/protocol";
import { type ArchivePart, abiMark, ownPlatform, packagesListedIn } from "@fanfold/worker";
import { warnCaller } from "../process-warnings.js";
import { Brought, type Upload } from "../submission/brought.js";
import type { Bundle, BundleOptions } from "../submission/bundle-job.js";
import { WorkerAsker } from "./ask-workers.js";
import { type ClientOptions, whileLeadersChange } from "./coordinator-client.js";
import { SharedLink } from "./shared-link.js";

type PackageQuestion = Extract<WorkerQuestion, { type: "findPackages" }>;

/** Returns the platforms to prepare for when no worker can be asked. */
function likelyPlatforms(): readonly string[] {
  return process.platform === "linux" ? [ownPlatform()] : ["linux-arm64-glibc", "linux-x64-glibc"];
}

/** How long one connection uploads. The time limit for a change of leader counts from its start. */
const uploadTurnMs = 5_000;

/**
 * Collects a job's files, and its external packages if a worker lacks one or if later workers may (`isForLater`).
 *
 * @throws `USAGE` for a missing file, `LIMIT_EXCEEDED`, `JOB_BUNDLE_FAILED` if no worker can get a package
 */
export async function broughtFor(
  target: ClientOptions,
  bundle: Bundle,
  options: BundleOptions & WarningOptions,
  { dir, isForLater = false }: { readonly dir: string; readonly isForLater?: boolean },
): Promise<Brought> {
  const brought = new Brought(bundle, options);
  await brought.addFiles();
  const packages = packagesListedIn(bundle.code);
  if (packages.length === 0) return brought;
  const asker = new WorkerAsker(target, SharedLink.open);
  try {
    const question = { type: "findPackages", packages, except: [] } as const;
    const found = await platformsOf(asker, { ...question, state: isForLater ? "any" : "lacking" });
    const platforms = found ?? likelyPlatforms();
    if (platforms.length === 0) return brought;
    await brought.addPackages(packages, { platforms, dir }).catch(async (error: unknown) => {
      // The job can still run on workers that were prepared by hand.
      if ((await platformsOf(asker, { ...question, state: "usable" }))?.length === 0) throw error;
      warnOfPackages(error, options);
    });
    return brought;
  } finally {
    asker.close();
  }
}

/** Like `broughtFor`, for Spark and Hadoop, whose machines cannot be asked first. @internal */
export async function broughtToEngine(
  bundle: Bundle,
  options: BundleOptions & WarningOptions,
  dir: string,
): Promise<{ readonly bundle: Bundle; readonly parts: readonly ArchivePart[] }> {
  const brought = new Brought(bundle, options);
  await brought.addFiles();
  const packages = packagesListedIn(bundle.code);
  if (packages.length > 0)
    await brought
      .addPackages(packages, { platforms: likelyPlatforms(), dir })
      .catch((error: unknown) => warnOfPackages(error, options));
  return { bundle: brought.finish().bundle, parts: brought.uploads };
}

function warnOfPackages(error: unknown, options: WarningOptions): void {
  if (!(error instanceof FanfoldError)) throw error;
  warnCaller(
    [{ code: "SETUP_PROBLEM", text: `${error.message} The job is submitted without its packages.` }],
    options,
  );
}

/** Returns the platforms of the workers that answer yes; `undefined` if no worker answers at all. */
async function platformsOf(asker: WorkerAsker, question: PackageQuestion): Promise<string[] | undefined> {
  const except: string[] = [];
  for (;;) {
    const { found, refusals } = await asker.ask({ ...question, except: [abiMark, ...except] });
    const platform = found && Buffer.from(found.bytes).toString();
    if (platform === undefined || except.includes(platform))
      return except.length + refusals === 0 ? undefined : except.sort();
    except.push(platform);
  }
}

/**
 * Stores the uploads that the coordinators lack, and then calls `send` with the same leader. Both are repeated while
 * leaders change.
 */
export async function withStored<T>(
  target: ClientOptions,
  uploads: readonly Upload[],
  send: (link: SharedLink) => Promise<T>,
): Promise<T> {
  const withLink = <R>(use: (link: SharedLink) => Promise<R>): Promise<R> =>
    whileLeadersChange(async () => {
      const link = await SharedLink.open(target);
      return await use(link).finally(() => link.close());
    });
  const large = uploads.filter(({ code }) => typeof code === "function");
  while (large.length > 0) {
    await withLink(async (link) => {
      for (
        const endMs = performance.now() + uploadTurnMs;
        large.length > 0 && performance.now() < endMs;
        large.shift()
      )
        await link.storeBundle(large[0]!);
    });
  }
  return await withLink(async (link) => {
    // Ask for all parts again, because a new leader may lack some, and a coordinator deletes those that stay unused.
    for (const upload of uploads) await link.storeBundle(upload);
    return await send(link);
  });
}
