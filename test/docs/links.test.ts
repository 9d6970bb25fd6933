/** Links between pages, links in the source, and links in released messages lead to files and headings that exist. */
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";

const root = fileURLToPath(new URL("../../", import.meta.url));
const pages = execFileSync("git", ["ls-files", "--cached", "--others", "--exclude-standard", "*.md"], {
  cwd: root,
  encoding: "utf8",
})
  .split("\n")
  .filter((page) => page !== "" && existsSync(join(root, page)));

/** Code is not rendered, so its brackets are no links, and its hashes no headings. */
const withoutCode = (text: string): string => text.replace(/^```[\s\S]*?^```$/gm, "");

function anchorOf(heading: string): string {
  const text = heading.replace(/\[([^\]]*)\]\([^)]*\)/g, "$1").toLowerCase();
  return text.replace(/[^\p{L}\p{N}\s_-]/gu, "").replace(/\s/g, "-");
}

/** The anchors that GitHub makes from a page's headings. One that repeats gets a number. */
function anchorsOf(page: string): ReadonlySet<string> {
  const seen = new Map<string, number>();
  const text = withoutCode(readFileSync(page, "utf8"));
  return new Set(
    Array.from(text.matchAll(/^#+ (.+)$/gm), ([, heading = ""]) => {
      const anchor = anchorOf(heading);
      const count = seen.get(anchor) ?? 0;
      seen.set(anchor, count + 1);
      return count === 0 ? anchor : `${anchor}-${count}`;
    }),
  );
}

function isBroken(link: string, page: string): boolean {
  if (/^[a-z]+:/.test(link)) return false;
  const [path = "", anchor] = link.split("#");
  const target = path === "" ? join(root, page) : join(root, dirname(page), path);
  if (!existsSync(target)) return true;
  return anchor !== undefined && target.endsWith(".md") && !anchorsOf(target).has(anchor);
}

function brokenLinksOf(page: string): readonly string[] {
  const text = withoutCode(readFileSync(join(root, page), "utf8")).replace(/`[^`\n]*`/g, "");
  const links = Array.from(text.matchAll(/\]\(([^)\s]+)\)/g), ([, link = ""]) => link);
  return links.filter((link) => isBroken(link, page));
}

it("finds the pages", () => expect(pages).toContain("docs/fault-model.md"));

it.each(pages)("%s has no broken link", (page) => expect(brokenLinksOf(page)).toEqual([]));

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
  expect(links.map(asLink).filter((link) => isBroken(link, "README.md"))).toEqual([]);
});

it("keeps the pages and headings that the messages and the Helm chart of a release name", () => {
  const links = ["docs/security.md#if-something-is-stolen", "docker/README.md"];
  expect(links.filter((link) => isBroken(link, "README.md"))).toEqual([]);
});
