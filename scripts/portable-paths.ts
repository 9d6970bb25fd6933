/** Lets the build match and write paths on any system. Imports and URLs have `/`, whatever the disk has. */
import native from "node:path";

/** Returns the way from a folder to a file, as an import names it. */
export function importPath(
  from: string,
  to: string,
  rules: Pick<typeof native, "relative" | "sep"> = native,
): string {
  const way = rules.relative(from, to).replaceAll(rules.sep, "/");
  return way.startsWith("../") ? way : `./${way}`;
}

/** Returns a pattern in which each `\/` and `[^/]` also stands for the separator of Windows. */
export function pathPattern({ source }: RegExp): RegExp {
  return new RegExp(
    source.replaceAll(/\[\^\/\]|\\\//g, (part) => (part === "[^/]" ? String.raw`[^/\\]` : String.raw`[/\\]`)),
  );
}

/** Returns the folder of the installed package that has a file; undefined for any other file, or a virtual module. */
export function packageFolderOf(file: string): string | undefined {
  return pathPattern(/^(?:\w:)?\/.*\/node_modules\/(?:@[^/]+\/)?[^/]+/).exec(file)?.[0];
}
