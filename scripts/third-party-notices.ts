/** Collects the licence texts of the packages that the build bundles: their licences require them in every copy. */
import { readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import type { Plugin } from "esbuild";
import type { Plugin as PagePlugin } from "vite";
import { packageFolderOf } from "./portable-paths.js";

interface PackageFields {
  readonly name: string;
  readonly version: string;
  readonly license?: string;
}

export class ThirdPartyNotices {
  readonly #folders = new Set<string>();

  readonly plugin: Plugin = {
    name: "third-party-notices",
    setup: (building) => {
      building.initialOptions.metafile = true;
      const { absWorkingDir = "" } = building.initialOptions;
      building.onEnd(({ metafile }) => {
        const inputs = Object.values(metafile?.outputs ?? {}).flatMap((output) =>
          Object.entries(output.inputs),
        );
        for (const [file, { bytesInOutput }] of inputs)
          if (bytesInOutput > 0) this.add(resolve(absWorkingDir, file));
      });
    },
  };

  readonly pagePlugin: PagePlugin = {
    name: "third-party-notices",
    renderChunk: (_code, { moduleIds }) => {
      for (const file of moduleIds) this.add(file);
    },
  };

  /** Notes the package of a bundled file, unless it is Fanfold's own. */
  add(file: string): void {
    const folder = packageFolderOf(file);
    if (folder !== undefined) this.#folders.add(folder);
  }

  /** @throws for a package without a licence text */
  text(): string {
    const notices = [...new Set([...this.#folders].map(noticeOf))].sort();
    return ["Fanfold includes code from the following packages.\n", ...notices].join(`\n${"=".repeat(80)}\n`);
  }
}

function noticeOf(folder: string): string {
  const read = (file: string): string => readFileSync(join(folder, file), "utf8").trim();
  const { name, version, license = "see below" } = JSON.parse(read("package.json")) as PackageFields;
  const textsOf = (names: RegExp): string[] =>
    readdirSync(folder)
      .filter((file) => names.test(file))
      .sort()
      .map(read);
  let texts = textsOf(/^(licen[cs]e|copying|copyright|notice)/i);
  // Some have it only at the end of their README.
  if (texts.length === 0)
    texts = textsOf(/^readme/i).flatMap(
      (text) => /^#+ licen[cs]e\s+(.*copyright.*)/ims.exec(text)?.[1] ?? [],
    );
  if (texts.length === 0) throw new Error(`${name} is bundled, but ${folder} has no licence text`);
  return `${name} ${version} (${license})\n\n${texts.join("\n\n")}\n`;
}
