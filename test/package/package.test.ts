/** The package as its users get it: packed, installed outside the checkout by npm, and used there. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { brokenLinksOf } from "../docs/links.js";
import { install, type } from "../npm.js";
import { isSample } from "../sweeps.js";

const root: string = fileURLToPath(new URL("../../", import.meta.url));
const tools: string = fileURLToPath(new URL("../node_modules/.bin/", import.meta.url));

let dir = "";
let packed = "";
/** The installed command. The first test calls it through `npx`, which takes longer than a small job. */
let fanfold = "";
let installLog: string;

beforeAll(() => {
  dir = mkdtempSync(join(tmpdir(), "fanfold-package-"));
  install(`npm pack --ignore-scripts --pack-destination ${dir}`, root);
  packed = join(dir, readdirSync(dir).find((name) => name.endsWith(".tgz")) ?? "");
  mkdirSync(join(dir, "home"));
  fanfold = join(dir, "home/node_modules/.bin/fanfold");
  installLog = install(`npm install ${packed} 2>&1`, join(dir, "home"));
});

afterAll(() => rmSync(dir, { recursive: true, force: true }));

describe("the installed package", () => {
  it("has no install script of its own for npm to warn of", () => {
    expect(installLog).toMatch(/added \d+ packages/);
    expect(installLog).not.toMatch(/warn.*fanfold/);
  });

  // npm warns of a script named `prepare`. It also runs `preprepare` in the clone of a git URL, and does not warn of that.
  it.skipIf(isSample)("is built when it is installed from a git URL", { timeout: 900_000 }, () => {
    const project = join(dir, "from-git");
    mkdirSync(project);
    install(`npm install --prefix . --omit=peer git+file://${root}`, project);
    expect(type("node_modules/.bin/fanfold --help", project)).toContain("Start here:");
  });

  it("starts a project whose job runs, whose types and test pass, and which runs the program of the README", () => {
    const home = join(dir, "home");
    expect(type("npx fanfold init words", home)).toContain("npx fanfold run words/word-count.ts");
    const words = join(home, "words");
    type("npx fanfold run word-count.ts input --out counts --quiet", words);
    const counts = readdirSync(join(words, "counts"))
      .filter((name) => name.startsWith("part-"))
      .flatMap((name) =>
        readFileSync(join(words, "counts", name), "utf8")
          .trimEnd()
          .split("\n"),
      );
    expect(counts).toContain("line\t4");
    type("npx tsc --noEmit --skipLibCheck false", words);
    install("npm install", words);
    expect(type("npm test", words)).toMatch(/^[#ℹ] pass 2$/m);
    const readme = readFileSync(join(root, "README.md"), "utf8");
    const [, program = ""] = /^```ts program\n([\s\S]*?)^```$/m.exec(readme) ?? [];
    writeFileSync(join(words, "program.ts"), program);
    expect(type(/^node program\.ts/m.exec(readme)?.[0] ?? "", words)).toContain("line 4");
  });

  it.skipIf(isSample)("starts a project from a global installation, to which the project links", () => {
    install(`npm install --global --omit=peer --prefix prefix ${packed}`, dir);
    type("prefix/bin/fanfold init linked", dir);
    install("npm install", join(dir, "linked"));
    expect(type("npm test", join(dir, "linked"))).toMatch(/^[#ℹ] pass 2$/m);
  });

  it.skipIf(isSample)("starts projects from the other templates, whose types and tests pass", () => {
    const home = join(dir, "home");
    for (const template of ["tables", "api-calls", "chain"])
      type(`${fanfold} init ${template} --template ${template}`, home);
    // The other project finds Fanfold in the folder above.
    install("npm install", join(home, "tables"));
    const project = { extends: "./tables/tsconfig.json", include: ["tables", "api-calls", "chain"] };
    writeFileSync(join(home, "templates.json"), JSON.stringify(project));
    type("npx tsc -p templates.json", home);
    const tests = "tables/sales.test.ts api-calls/label-reviews.test.ts chain/revenue.test.ts";
    expect(type(`node --test ${tests}`, home)).toMatch(/^[#ℹ] pass 4$/m);
    expect(type("node revenue.ts", join(home, "chain"))).toMatch(/Sweden\W+3\W+2\W+140/);
  });

  it("has the manual where --help says, and every link in its pages resolves", () => {
    const installed = join(dir, "home/node_modules/fanfold");
    expect(type(`${fanfold} --help`, dir)).toContain(`The manual is in ${join(installed, "docs")}.`);
    const files = type(`tar -tf ${packed}`, dir)
      .split("\n")
      .map((path) => path.replace("package/", ""));
    const pages = files.filter((path) => path.endsWith(".md"));
    expect(pages).toEqual(
      expect.arrayContaining(["README.md", "docs/tutorial.md", "examples/graphs/README.md"]),
    );
    expect(
      pages.flatMap((page) => brokenLinksOf(join(installed, page)).map((link) => `${page}: ${link}`)),
    ).toEqual([]);
    expect(files.filter((path) => /node_modules|\/test\/|^docs\/site/.test(path))).toEqual([]);
  });

  it("has the licence texts of what its programs, library and page bundle", () => {
    const text = readFileSync(join(dir, "home/node_modules/fanfold/dist/THIRD-PARTY-NOTICES.txt"), "utf8");
    const notices = new Map(text.split(/^={80}\n/m).map((notice) => [notice.split(" ")[0], notice]));
    for (const name of ["ws", "pg", "pg-types", "hyparquet", "@peculiar/x509", "preact", "uplot"])
      expect(notices.get(name), name).toContain("Permission is hereby granted");
    for (const name of ["esbuild", "vitest", "@fanfold/job"]) expect(notices.has(name), name).toBe(false);
  });

  it("writes and reads compressed Arrow files", () => {
    const home = join(dir, "home");
    const job = (
      input: string,
      output: string,
    ): string => `import { arrow, csv, definePipeline } from "fanfold";
export default definePipeline({ name: "copy", inputs: { rows: ${input} }, plan: ({ rows }) => ({ rows: rows.write(${output}) }) });`;
    writeFileSync(join(home, "towns.csv"), "town,size\nUlm,small\n");
    writeFileSync(join(home, "from-arrow.mjs"), job("arrow()", "csv()"));
    for (const compression of ["lz4", "zstd"]) {
      writeFileSync(join(home, "to-arrow.mjs"), job("csv()", `arrow({ compression: "${compression}" })`));
      type(`${fanfold} run to-arrow.mjs towns.csv --out ${compression} --quiet`, home);
    }
    expect(type(`${fanfold} run from-arrow.mjs lz4 zstd --out - --quiet`, home)).toBe(
      "town,size\nUlm,small\nUlm,small\n",
    );
  });

  it.skipIf(isSample)(
    "keeps the files of a project that is there, and says how to run the test beside them",
    () => {
      const old = join(dir, "home", "old");
      mkdirSync(old);
      writeFileSync(join(old, "package.json"), '{ "name": "old", "scripts": { "test": "exit 1" } }');
      const said = type(`${fanfold} init`, old);
      expect(readFileSync(join(old, "package.json"), "utf8")).toContain("exit 1");
      install(/^ {2}(npm install .*)$/m.exec(said)?.[1] ?? "no command", old);
    },
  );

  it("shows the user's own lines of a job that fails, and no others", () => {
    const home = join(dir, "home");
    const jobs = {
      late: "{\n    setTimeout(() => emit(line, 1), 50);\n  }",
      wrong: "{\n    emit(line, line.price.amount);\n  }",
    };
    writeFileSync(join(home, "in.txt"), "a\n");
    const told = Object.entries(jobs).map(([name, body]) => {
      const text = `import { defineJob, textLines } from "fanfold";
export default defineJob({ name: "${name}", input: textLines(),
  map(line, emit) ${body},
});\n`;
      writeFileSync(join(home, `${name}.mjs`), text);
      return type(`${fanfold} run ${name}.mjs in.txt --out - --quiet 2>&1 || true`, home);
    });
    const [late = "", wrong = ""] = told;
    expect(late).toContain("had returned (late.mjs:4)");
    const framesOf = (output: string): string[] => output.split("\n").filter((line) => /^\s+at /.test(line));
    expect(framesOf(late)).toEqual([expect.stringContaining(`${join(home, "late.mjs")}:4:`)]);
    expect(framesOf(wrong)).toEqual([expect.stringContaining(`${join(home, "wrong.mjs")}:4:`)]);
  });

  it("loads by require as well, for programs that are CommonJS", () => {
    const names = type(`node -p "Object.keys(require('fanfold')).join()"`, join(dir, "home"));
    expect(names.split(",")).toContain("runJob");
  });

  it("has no fault that publint and attw know", () => {
    type(`${join(tools, "publint")} --strict ${packed}`, dir);
    type(`${join(tools, "attw")} --profile esm-only ${packed}`, dir);
  });
});
