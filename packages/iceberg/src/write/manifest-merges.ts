/**
 * Chooses the manifests that a commit merges. Each commit adds one and lists all others again, so without merges a table's metadata
 * would grow with the square of its commits. A full manifest is never rewritten, so a merge costs the same at any age.
 */
import { isData, type Manifest } from "../format/manifests.js";
import type { Metadata } from "../format/metadata.js";

/** With twenty columns, such a manifest has about a megabyte. */
export const entriesPerManifest = 4000;
/** The defaults of the table's properties. */
const usual = { "min-count-to-merge": 100, "target-size-bytes": 8 * 1024 * 1024 } as const;
/** The job waits for the merges, so a backlog is spread over several commits. */
const manifestsPerCommitMax = 1000;

/**
 * Returns groups of manifests, each in the order of the list, to be replaced by one manifest each.
 *
 * @param kept the manifests that the snapshot takes over unchanged, newest first
 * @param ownCount the number of its other manifests
 */
export function manifestMerges(
  { properties, "default-spec-id": specId }: Metadata,
  kept: readonly Manifest[],
  ownCount: number,
): Manifest[][] {
  if (properties["commit.manifest-merge.enabled"]?.toLowerCase() === "false") return [];
  const setting = (name: keyof typeof usual): number => {
    const given = Number.parseInt(properties[`commit.manifest.${name}`] ?? "", 10);
    return given >= 0 ? given : usual[name];
  };
  // Manifests that are not full are joined until they are, so the result stays below the target.
  const isFull = (files: number, bytes: number): boolean =>
    !(files < entriesPerManifest && bytes < setting("target-size-bytes") / 2);
  const small = kept.filter(
    (each) =>
      isData(each) && each.partition_spec_id === specId && !isFull(filesIn(each), each.manifest_length),
  );
  if (small.length + ownCount < setting("min-count-to-merge")) return [];
  const groups: Manifest[][] = [[]];
  let [files, bytes] = [0, 0];
  for (const manifest of small.slice(-manifestsPerCommitMax).reverse()) {
    groups.at(-1)!.unshift(manifest);
    [files, bytes] = [files + filesIn(manifest), bytes + manifest.manifest_length];
    if (!isFull(files, bytes)) continue;
    groups.push([]);
    [files, bytes] = [0, 0];
  }
  return groups.filter(({ length }) => length > 1);
}

/** Returns NaN for a manifest without counts, which is then never merged. */
function filesIn({ added_files_count: added, existing_files_count: existing }: Manifest): number {
  return (added ?? Number.NaN) + (existing ?? Number.NaN);
}
