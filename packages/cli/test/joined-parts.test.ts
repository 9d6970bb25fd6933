import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { joinedParts } from "../src/running/joined-parts.js";

const folder = mkdtempSync(join(tmpdir(), "fanfold-parts-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

async function joined(extension: string, parts: readonly string[]): Promise<string> {
  const paths = parts.map((content, index) => {
    const path = join(folder, `part-${index}.${extension}`);
    writeFileSync(path, content);
    return path;
  });
  const chunks: Buffer[] = [];
  for await (const chunk of joinedParts(paths)) chunks.push(chunk);
  return Buffer.concat(chunks).toString();
}

test("parts of CSV have one header together, also one with a line end in a name", async () => {
  expect(await joined("csv", ["k,v\n", "k,v\na,1\n", "k,v\na,1\n"])).toBe("k,v\na,1\na,1\n");
  expect(await joined("csv", ['"k ""\n""",v\n1,2\n', '"k ""\n""",v\n3,4\n'])).toBe(
    '"k ""\n""",v\n1,2\n3,4\n',
  );
  expect(await joined("csv", [])).toBe("");
});

test("parts of CSV with different headers are refused", async () => {
  await expect(joined("csv", ["a,b\n1,2\n", "a,b\n3,4\n", "b,a\n6,5\n"])).rejects.toMatchObject({
    code: "USAGE",
    message: expect.stringContaining('"a,b" and "b,a"'),
  });
});

test("parts of other formats are whole", async () => {
  expect(await joined("tsv", ["a\t1\n", "a\t1\n"])).toBe("a\t1\na\t1\n");
});
