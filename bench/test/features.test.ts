import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { featuresIn } from "../speed/features/feature.js";

const features = await featuresIn(fileURLToPath(new URL("../speed/jobs/features", import.meta.url)));
const pageOf = (name: string): string =>
  readFileSync(new URL(`../../docs/${name}.md`, import.meta.url), "utf8");

/** A feature may be there only in variants, such as `read-inArchives-tar`. */
function lacking(names: readonly string[]): string[] {
  return names.filter((name) => !features.some((feature) => `${feature.name}-`.startsWith(`${name}-`)));
}

describe("pnpm bench features", () => {
  it("has every step, aggregator and window function that the page on steps links to", () => {
    const kinds: Readonly<Record<string, string>> = { Aggregators: "aggregate", Windows: "window" };
    const names = pageOf("pipelines")
      .split(/^## /m)
      .filter((section) => !section.startsWith("Debugging"))
      .flatMap((section) => {
        const links = section.matchAll(/\[`(\w+)`\]\(api-reference\.md#/g);
        return [...links].map(([, name]) => `${kinds[section.split("\n")[0]!] ?? "step"}-${name}`);
      });
    expect(names).toEqual(
      expect.arrayContaining(["step-select", "aggregate-pivot", "window-lag", "step-repeat"]),
    );
    // `where` is an option of a join.
    expect(lacking(names.filter((name) => name !== "step-where"))).toEqual([]);
  });

  it("has every reader and writer in the table of formats", () => {
    const table = pageOf("files").split("## Formats")[1]!.split("\n## ")[0]!;
    const names = [...table.matchAll(/^\|(.*?`.*?)\|(.*?)\|(.*?)\|$/gm)].flatMap(
      ([, formats, read, written]) =>
        [...formats!.matchAll(/`(\w+)/g)].flatMap(([, format]) => [
          ...(read!.trim() ? [`read-${format}`] : []),
          ...(written!.trim() ? [`write-${format}`] : []),
        ]),
    );
    expect(names).toEqual(expect.arrayContaining(["read-avro", "write-arrow", "write-tsv"]));
    expect(lacking(names)).toEqual([]);
  });
});
