import { copyFileSync, mkdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";

/** A package with a native addon that this repository has installed for itself. */
export function lz4Folder(): string {
  const dataflow = join(import.meta.dirname, "../../dataflow/package.json");
  return dirname(createRequire(dataflow).resolve("lz4-napi"));
}

/** The binary alone, as a package has it that was compiled when it was installed. */
export function copyAddon(to: string): void {
  const { resolve } = createRequire(join(lz4Folder(), "package.json"));
  const { optionalDependencies } = JSON.parse(readFileSync(join(lz4Folder(), "package.json"), "utf8")) as {
    readonly optionalDependencies: Readonly<Record<string, string>>;
  };
  const [binary] = Object.keys(optionalDependencies).flatMap((name) => {
    try {
      return [resolve(name)];
    } catch {
      return [];
    }
  });
  if (binary === undefined) throw new Error("lz4-napi has no binary for this machine");
  mkdirSync(dirname(to), { recursive: true });
  copyFileSync(binary, to);
}
