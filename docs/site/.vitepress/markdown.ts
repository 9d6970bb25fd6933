/** Renders Markdown that was written for a repository browser such as GitHub. */
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import type { MarkdownOptions } from "vitepress";
import { root, sitePath } from "./pages.js";

type Markdown = Parameters<NonNullable<MarkdownOptions["config"]>>[0];
type Token = ReturnType<Markdown["parse"]>[number];

/** Returns the anchor that GitHub gives a heading, which the pages' links use. */
export function gitHubAnchor(heading: string): string {
  return heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N}\s_-]/gu, "")
    .replace(/\s/g, "-");
}

export function adaptMarkdown(markdown: Markdown): void {
  markdown.core.ruler.push("repository", ({ tokens, env }) => {
    const folder = join(root, dirname(env.relativePath ?? "."));
    for (const { children } of tokens) {
      for (const [index, token] of children?.entries() ?? []) {
        // Vue would evaluate `{{ … }}`, which Helm templates contain.
        if (token.type === "code_inline") token.attrSet("v-pre", "");
        if (token.type === "link_open") adaptLink(children!.slice(index), folder);
      }
    }
  });
}

/** Points a link to a README or its folder at the index page. A link to a source file, which the site lacks, becomes text with the path as its tooltip. */
function adaptLink([open, ...rest]: readonly Token[], folder: string): void {
  const href = open!.attrGet("href") ?? "";
  if (/^([a-z]+:|#)/.test(href)) return;
  const [path = "", anchor] = href.split("#");
  const page = existsSync(join(folder, path, "README.md")) ? `${path.replace(/\/$/, "")}/README.md` : path;
  if (page.endsWith(".md")) {
    open!.attrSet("href", sitePath(page) + (anchor === undefined ? "" : `#${anchor}`));
    return;
  }
  const close = rest.find(({ type }) => type === "link_close")!;
  Object.assign(open!, {
    type: "span_open",
    tag: "span",
    attrs: [["title", join(folder, path).slice(root.length)]],
  });
  Object.assign(close, { type: "span_close", tag: "span" });
}
