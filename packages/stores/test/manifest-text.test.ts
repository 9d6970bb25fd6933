import { text } from "node:stream/consumers";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { fileOf, temporaryFolder } from "../../formats/test/files.js";
import { manifestHead } from "../src/disk/manifest-files.js";
import { type Manifest, type ManifestPart, manifestName } from "../src/manifest.js";
import { ManifestParser, manifestText } from "../src/manifest-text.js";
import { paced } from "../src/steps.js";

const folder = temporaryFolder();

function manifestOf(names: readonly string[], jobName = "j", replaces?: readonly string[]): Manifest {
  const file = { bytes: 1, records: 1, sha256: "00", stage: "map", task: 0, attempt: 1 } as const;
  const [files, counters] = [names.map((name) => ({ name, ...file })), { files: 1, [jobName]: 2 }];
  const head = { fanfold: "0.1.0", jobId: "job-1", jobName, createdAt: "", main: "/main" };
  return { ...head, files, counters, totals: {}, folders: ["/a", "/b"], ...(replaces && { replaces }) };
}

function partsOf(json: string, chunkBytes: number): ManifestPart[] {
  const [bytes, parser] = [Buffer.from(json), new ManifestParser()];
  const parts: ManifestPart[] = [];
  for (let at = 0; at < bytes.length; at += chunkBytes)
    parts.push(parser.add(bytes.subarray(at, at + chunkBytes)));
  return [...parts, parser.end()];
}

const name = fc.string({
  unit: fc.constantFrom("a", "é", "😀", "\\", '\n  "files": [', "\n  ]", ",\n    {", "$&"),
});
const manifests = fc
  .tuple(fc.array(name), name, fc.option(fc.array(name), { nil: undefined }))
  .map((given) => manifestOf(...given));

test("a manifest that is written in parts is the JSON of the whole", async () => {
  const large = manifestOf(new Array(2000).fill("a"), "j", new Array(20_000).fill("b"));
  await fc.assert(
    fc.property(manifests, async (manifest) => {
      const { files, replaces } = manifest;
      const parts = manifestText(manifest, {
        files: paced(files),
        ...(replaces && { replaces: paced(replaces) }),
      });
      expect(await text(parts)).toBe(`${JSON.stringify(manifest, undefined, 2)}\n`);
    }),
    { examples: [[large]] },
  );
});

test("a manifest is parsed alike in chunks of any size, however it is indented", async () => {
  await fc.assert(
    fc.property(
      manifests,
      fc.integer({ min: 1, max: 500 }),
      fc.constantFrom(2, 2, 0, 1, 4),
      (manifest, size, indent) => {
        const parts = partsOf(JSON.stringify(manifest, undefined, indent), size);
        const [files, replaces] = [
          parts.flatMap((part) => part.files ?? []),
          parts.flatMap((part) => part.replaces ?? []),
        ];
        expect({ ...parts.at(-1), files, replaces }).toEqual({ replaces: [], ...manifest });
      },
    ),
  );
});

test("no part holds more than a chunk's entries, and a manifest without its end is refused", () => {
  const names = new Array(100).fill("x".repeat(100));
  const json = JSON.stringify(manifestOf(names, "j", names), undefined, 2);
  for (const { files = [], replaces = [] } of partsOf(json, 500))
    expect(files.length + replaces.length).toBeLessThan(10);
  expect(() => partsOf(json.slice(0, -2), 500)).toThrow(SyntaxError);
});

test.each([2, 0])("a large manifest, indented by %i, tells whose it is in its first chunk", (indent) => {
  const json = JSON.stringify(manifestOf(new Array(20_000).fill("a"), '"files":'), undefined, indent);
  fileOf(folder, manifestName, json.slice(0, 1_100_000));
  expect(manifestHead(folder, manifestName)).toMatchObject({ jobId: "job-1", main: "/main" });
});
