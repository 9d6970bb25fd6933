import type { Manifest } from "@fanfold/stores";

type Keys = NonNullable<Manifest["once"]>;

/** The first manifests with keys stored no digests. Such a key gets the mark 1, which is odd, and so matches any run of it. */
export function upgradeKeys(stored: Keys): Keys {
  const withDigest = (entry: string): string => (entry.includes("\t") ? entry : `${entry}\t1`);
  return Object.fromEntries(
    Object.entries(stored).map(([place, entries]) => [place, entries.map(withDigest)]),
  );
}
