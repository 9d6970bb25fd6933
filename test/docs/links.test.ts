/** Links between pages, links in the source, and links in released messages lead to files and headings that exist. */
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { anchorOf, brokenLinksOf, isBroken } from "./links.js";

const root = fileURLToPath(new URL("../../", import.meta.url));
const pages = execFileSync("git", ["ls-files", "--cached", "--others", "--exclude-standard", "*.md"], {
  cwd: root,
  encoding: "utf8",
})
  .split("\n")
  .filter((page) => page !== "" && existsSync(join(root, page)));

it("finds the pages", () => expect(pages).toContain("docs/fault-model.md"));

it.each(pages)("%s has no broken link", (page) => expect(brokenLinksOf(join(root, page))).toEqual([]));

it("has every page and heading that a message or comment in the source names", () => {
  const pattern = String.raw`docs/[a-z0-9/-]+\.md(#[a-z0-9_-]+|, "[^"]+")?`;
  const found = execFileSync(
    "git",
    ["grep", "-ohE", pattern, "--", "packages/*/src/*", "packages/cli/templates", "docker"],
    {
      cwd: root,
      encoding: "utf8",
    },
  );
  const links = found.trimEnd().split("\n");
  expect(links).toContain("docs/errors.md");
  const asLink = (text: string): string =>
    text.replace(/, "(.+)"/, (_, heading: string) => `#${anchorOf(heading)}`);
  expect(links.map(asLink).filter((link) => isBroken(link, join(root, "README.md")))).toEqual([]);
});

it("keeps the pages and headings that the messages and the Helm chart of a release name", () => {
  const links = ["docs/security.md#if-something-is-stolen", "docker/README.md"];
  expect(links.filter((link) => isBroken(link, join(root, "README.md")))).toEqual([]);
});
