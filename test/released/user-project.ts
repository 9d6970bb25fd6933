import { execFile } from "node:child_process";
import { lstatSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, unlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { Finished } from "../harness/fanfold-process.js";
import { root } from "./built-release.js";

/** Compiles the files that follow it, with the settings of a new project. */
export const tsc =
  "tsc --ignoreConfig --strict --noUncheckedIndexedAccess --skipLibCheck --module nodenext --target es2023 --types node";

/** A user's folder outside the checkout, in which the package and the command `fanfold` are those of one build. */
export class UserProject {
  readonly home: string;
  readonly dir: string;

  constructor(build: string, home = mkdtempSync(join(tmpdir(), "fanfold-project-"))) {
    this.home = home;
    this.dir = join(home, "work");
    this.use(build);
  }

  use(build: string): void {
    const links = {
      "work/node_modules/fanfold": build,
      "work/node_modules/@types": join(root, "node_modules/@types"),
      "work/node_modules/@duckdb": join(root, "node_modules/@duckdb"),
      "bin/fanfold": join(build, "packages/cli/bin/fanfold.js"),
    };
    for (const [name, target] of Object.entries(links)) {
      const link = join(this.home, name);
      mkdirSync(dirname(link), { recursive: true });
      // A kept project may link to a checkout that is gone, which `existsSync` would not see.
      if (lstatSync(link, { throwIfNoEntry: false })) unlinkSync(link);
      symlinkSync(target, link);
    }
    this.write("package.json", '{"type":"module"}');
  }

  write(name: string, content: string | Uint8Array): void {
    mkdirSync(dirname(join(this.dir, name)), { recursive: true });
    writeFileSync(join(this.dir, name), content);
  }

  run(commands: string, variables: NodeJS.ProcessEnv = {}): Promise<Finished> {
    const path = [
      join(this.home, "bin"),
      dirname(process.execPath),
      join(root, "node_modules/.bin"),
      process.env["PATH"],
    ];
    const env = { HOME: this.home, LC_ALL: "C", PATH: path.join(":"), ...variables };
    return new Promise((resolve) => {
      const child = execFile(
        "bash",
        ["-e", "-o", "pipefail", "-c", commands],
        { cwd: this.dir, env, maxBuffer: 2 ** 26 },
        (_error, stdout, stderr) => resolve({ exitCode: child.exitCode, stdout, stderr }),
      );
      child.stdin?.end();
    });
  }

  remove(): void {
    rmSync(this.home, { recursive: true, force: true });
  }
}
