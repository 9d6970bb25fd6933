/** Trees of several pages on a real service. `bash .ci/all seaweedfs` runs this on the second one. */
import { beforeAll, describe, expect, test, vi } from "vitest";
import { inParallel, useS3Access } from "../../packages/stores/src/index.js";
import { askS3 } from "../../packages/stores/src/services/s3-requests.js";
import { keys, s3Problem, sharedS3 } from "../../packages/stores/test/s3-server.js";
import { listInputFiles } from "../../packages/tables/src/input/input-files.js";
import { seeds } from "../sweeps.js";

const bucket = "large-listings";

/** Folders whose names begin other names. Some have more than a page, so that a page ends inside them. */
function treeOf(seed: number): string[] {
  let state = 1 + (seed % 1_000_003);
  const below = (end: number): number => {
    state = (state * 48_271) % 2_147_483_647;
    return state % end;
  };
  const accented = ["cafe", "caf\u00e9", "cafe\u0301s", "caf\u00e9-2", "c\u00f4te", "c\u00f4te 2"];
  const names = [...Array.from({ length: 40 }, (_, at) => String(at + 1)), ...accented];
  const large = new Set(["1", "2", ...(seed % 2 === 0 ? [] : [accented[below(2)]!])]);
  const sizeOf = (name: string): number =>
    large.has(name) ? 1_001 + below(100) : /^1\d$/.test(name) ? 190 + below(20) : 1 + below(20);
  const files = names.flatMap((name) => {
    const folders = below(4) === 0 ? ["day=1/", "day=10/", ""] : [""];
    return Array.from(
      { length: sizeOf(name) },
      (_, n) => `store=${name}/${folders[n % folders.length]}${n}.csv`,
    );
  });
  return [...files, "store=2.csv", "store=2x.csv", "z.csv"];
}

describe.skipIf(s3Problem !== undefined).each(seeds({ sample: 1, full: 4 }))(
  "the tree of seed %i",
  (seed) => {
    const tree = treeOf(seed);
    const root = `s3://${bucket}-${seed}/sales`;

    beforeAll(async () => {
      useS3Access({ endpoint: (await sharedS3()).url, region: "us-east-1", ...keys.writer });
      await askS3(`${bucket}-${seed}`, { method: "PUT" });
      await inParallel(tree, 16, (name) =>
        askS3(`${bucket}-${seed}`, { method: "PUT", key: `sales/${name}`, body: Buffer.from("a\n1\n") }),
      );
    }, 600_000);

    test.each([
      ["", /^/],
      ["/store=2*", /^store=2/],
      ["/store=caf*", /^store=caf/],
      ["/*0/*.csv", /^[^/]*0\/[^/]*$/],
      ["/*/day=1*", /\/day=1/],
    ])(
      "sales%s has the files that were uploaded, with and without folder-listing",
      async (glob, isWanted) => {
        for (const off of ["", "folder-listing"]) {
          vi.stubEnv("FANFOLD_OFF", off);
          const files = await listInputFiles([root + glob], { skipsContent: true });
          const names = files.map(({ path }) => path.slice(root.length + 1));
          expect(names.sort(), `"${off}" is off`).toEqual(tree.filter((name) => isWanted.test(name)).sort());
        }
      },
    );
  },
);
