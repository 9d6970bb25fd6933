/** The site's navigation. It is read from the README's list of guides and its table of pages, so there is only one list to maintain. */
import { readdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import type { DefaultTheme } from "vitepress";

export const root: string = fileURLToPath(new URL("../../../", import.meta.url));

/** A folder's README is its index page. */
export function sitePath(page: string): string {
  return page.replace(/(^|\/)README\.md$/, "$1index.md");
}

const readme = readFileSync(`${root}README.md`, "utf8");

const topics = Array.from(
  readme.slice(readme.indexOf("## Documentation")).matchAll(/^\| (.+?) \| (\[.+) \|$/gm),
  ([, text = "", links = ""]) => ({ text, collapsed: false, items: itemsIn(links) }),
);

const guides = itemsIn(readme.match(/^\* \[.+\]\(docs\/guides\/.+\)$/gm)?.join() ?? "");

export const sidebar: DefaultTheme.SidebarItem[] = topics.toSpliced(1, 0, {
  text: "Guides",
  collapsed: false,
  items: guides,
});

function itemsIn(links: string): DefaultTheme.SidebarItem[] {
  return Array.from(links.matchAll(/\[([^\]]+)\]\(([^)]+)\)/g), ([, name = "", path = ""]) => {
    const text = name.replace(/^./, (letter) => letter.toUpperCase());
    if (!path.endsWith(".md")) return { text, collapsed: true, items: pagesIn(path) };
    return { text, link: `/${sitePath(path)}` };
  });
}

/** Lists the pages in a folder by their titles. */
function pagesIn(folder: string): DefaultTheme.SidebarItem[] {
  return readdirSync(`${root}${folder}`)
    .filter((name) => name.endsWith(".md"))
    .map((name) => ({
      text: /^# (.+)$/m.exec(readFileSync(`${root}${folder}/${name}`, "utf8"))?.[1] ?? name,
      link: `/${folder}/${name}`,
    }));
}
