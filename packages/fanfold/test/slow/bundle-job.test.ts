import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { loadJob } from "@fanfold/worker";
import { type AnyJob, type BundleOptions, bundleJob, FanfoldError, runJob } from "fanfold";
import { bundleBytesMax, sourcesOf } from "fanfold/internal";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { copyAddon, lz4Folder } from "../native-addon.js";

let root: string;

beforeEach(() => {
  root = realpathSync(mkdtempSync(join(tmpdir(), "fanfold-bundles-")));
});

afterEach(() => rmSync(root, { recursive: true, force: true }));

/** Writes texts as files, and objects as JSON. */
function write(files: Readonly<Record<string, string | object>>): void {
  for (const [name, content] of Object.entries(files)) {
    const path = join(root, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, typeof content === "string" ? content : JSON.stringify(content));
  }
}

/** A job that emits `value`, an expression, for each record. */
function jobOf(value: string, imports: string = ""): string {
  return `${imports}
import { defineJob, textLines } from "fanfold";
export default defineJob({ name: "case", input: textLines(), map: (_line, emit) => emit("value", ${value}) });`;
}

async function load(jobFile: string, options: BundleOptions = {}): Promise<AnyJob> {
  const { code, digest } = await bundleJob(join(root, jobFile), options);
  const elsewhere = join(root, "elsewhere");
  mkdirSync(elsewhere, { recursive: true });
  const path = join(elsewhere, `${digest}.mjs`);
  writeFileSync(path, code);
  return loadJob(path, jobFile);
}

async function emitted(jobFile: string, options: BundleOptions = {}): Promise<unknown> {
  const job = await load(jobFile, options);
  const values: unknown[] = [];
  await job.map("line", (_key: unknown, value: unknown) => values.push(value), {} as never);
  return values[0];
}

async function refusal(jobFile: string, options: BundleOptions = {}): Promise<FanfoldError> {
  const error: unknown = await load(jobFile, options).catch((thrown: unknown) => thrown);
  if (error instanceof FanfoldError) return error;
  throw new Error(`not refused, but: ${String(error)}`);
}

describe("a job compiled to CommonJS", () => {
  const required = 'const { defineJob, textLines } = require("fanfold");';
  const job = 'defineJob({ name: "case", input: textLines(), map: (_line, emit) => emit("value", 7) })';
  const compiled = `"use strict";
Object.defineProperty(exports, "__esModule", { value: true });
${required}
exports.default = ${job};`;
  const assigned = `${required}\nmodule.exports = ${job};`;
  const defined = `Object.defineProperty(exports, "__esModule", { value: true });
Object.defineProperty(exports, "default", { enumerable: true, get: () => made });
const made = require("./made.js");`;
  const copied = `const copy = (from) => Object.defineProperties({}, { __esModule: { value: true }, default: { get: from.default } });
module.exports = copy({ default: () => made });
const made = require("./made.js");`;
  const plain = `/*\nexport default is what this stands for\n*/\n${required}\nexports["default"] = ${job};`;

  it.each([
    ["exports.default, no package.json", "job.js", compiled, undefined],
    ["exports.default, a commonjs package", "job.js", compiled, "commonjs"],
    ["exports.default, a module package", "job.js", compiled, "module"],
    ["exports.default in .cjs, a module package", "job.cjs", compiled, "module"],
    ["module.exports, no package.json", "job.js", assigned, undefined],
    ["module.exports, a commonjs package", "job.js", assigned, "commonjs"],
    ["module.exports, a module package", "job.js", assigned, "module"],
    ["module.exports in .cjs, a module package", "job.cjs", assigned, "module"],
    ["a getter of exports, no package.json", "job.js", defined, undefined],
    ["a getter of exports, a module package", "job.js", defined, "module"],
    ["a copied namespace, no package.json", "job.js", copied, undefined],
    ["a copied namespace, a module package", "job.js", copied, "module"],
    ["exports.default without __esModule, no package.json", "job.js", plain, undefined],
    ["exports.default without __esModule, a module package", "job.js", plain, "module"],
    [
      "export = in .cts",
      "job.cts",
      `import fanfold = require("fanfold");\nconst { defineJob, textLines } = fanfold;\nexport = ${job};`,
      "module",
    ],
    [
      "export default in .cts",
      "job.cts",
      `import { defineJob, textLines } from "fanfold";\nexport default ${job};`,
      "module",
    ],
  ])("is taken with %s", async (_case, file, source, type) => {
    write({
      [file]: source,
      "made.js": assigned,
      ...(type === undefined ? {} : { "package.json": { type } }),
    });
    expect(await emitted(file)).toBe(7);
  });

  it("is told that it has no default export when it has none", async () => {
    write({
      "job.js": `${required}\nObject.defineProperty(exports, "__esModule", { value: true });\nexports.job = ${job};`,
    });
    expect((await refusal("job.js")).code).toBe("JOB_NO_DEFAULT_EXPORT");
  });
});

describe("a module of a bundle", () => {
  it("has its own place in each of the ways to ask for it", async () => {
    write({
      "lib/esm.ts": `#!/usr/bin/env node
        import { createRequire } from "node:module";
        const { url } = import.meta;
        const __filename = "the module's own variable";
        const require = createRequire(import.meta.url);
        export const places = [url, import.meta.filename, import.meta.dirname, __filename, require("./data.json").own,
          import.meta.resolve("./data.json"), import.meta.resolve("node:fs"), import.meta.resolve("fs"), import.meta.resolve("plain")];`,
      "lib/cjs.cjs": `"use strict";\nexports.places = [__filename, __dirname, require.resolve("./data.json"), require.resolve("plain")];`,
      "lib/data.json": { own: "lib" },
      "lib/node_modules/plain/index.js": "",
      "data.json": { own: "job" },
      "job.ts": jobOf(
        "[esm, cjs, import.meta.url]",
        'import { places as esm } from "./lib/esm.js"; import { places as cjs } from "./lib/cjs.cjs";',
      ),
    });
    const url = (path: string): string => pathToFileURL(join(root, path)).href;
    const lib = join(root, "lib");
    const plain = "lib/node_modules/plain/index.js";
    expect(await emitted("job.ts")).toEqual([
      [
        url("lib/esm.ts"),
        join(lib, "esm.ts"),
        lib,
        "the module's own variable",
        "lib",
        url("lib/data.json"),
        "node:fs",
        "node:fs",
        url(plain),
      ],
      [join(lib, "cjs.cjs"), lib, join(lib, "data.json"), join(root, plain)],
      url("job.ts"),
    ]);
  });

  it("is found where names have blanks, signs and letters of any script", async () => {
    const folder = "a b/50% #1/größe 日本";
    write({
      [`${folder}/größe #2 %41.ts`]: jobOf(
        "[text, import.meta.url, other]",
        `import { readFileSync } from "node:fs"; import { other } from "./a%20b c#d.js";
         const text = readFileSync(new URL("./data.txt", import.meta.url), "utf8");`,
      ),
      [`${folder}/a%20b c#d.ts`]: "export const other = import.meta.filename;",
      [`${folder}/data.txt`]: "found",
    });
    const place = join(root, folder);
    const url = pathToFileURL(join(place, "größe #2 %41.ts")).href;
    expect(await emitted(`${folder}/größe #2 %41.ts`)).toEqual(["found", url, join(place, "a%20b c#d.ts")]);
  });

  it("may be data, an alias of tsconfig.json, loaded later, or await at its top", async () => {
    write({
      "tsconfig.json": { compilerOptions: { paths: { "@lib/*": ["./src/lib/*"] } } },
      "src/lib/alias.ts": "export const alias = await Promise.resolve('alias');",
      "src/later.ts": "export const later = import.meta.dirname;",
      "data.json": { n: 1 },
      "data.txt": "text",
      "job.ts": jobOf(
        "[alias, later, json, typed, text]",
        `import { alias } from "@lib/alias"; import json from "./data.json"; import text from "./data.txt";
         import typed from "./data.json" with { type: "json" };
         const { later } = await import("./src/later.js");`,
      ),
    });
    expect(await emitted("job.ts")).toEqual(["alias", join(root, "src"), { n: 1 }, { n: 1 }, "text"]);
  });

  it("may be a package with conditions, of CommonJS with names, or behind a link", async () => {
    write({
      "node_modules/conditional/package.json": {
        exports: {
          ".": { browser: "./browser.js", import: "./esm.mjs", default: "./cjs.js" },
          "./sub": "./sub.js",
        },
      },
      "node_modules/conditional/browser.js": "exports.from = 'browser'",
      "node_modules/conditional/esm.mjs": "export const from = 'import'",
      "node_modules/conditional/cjs.js": "exports.from = 'default'",
      "node_modules/conditional/sub.js": "exports.sub = __dirname",
      "store/linked@1/node_modules/linked/index.js": "exports.linked = require('beside').place",
      "store/linked@1/node_modules/beside/index.js": "exports.place = __filename",
      "job.ts": jobOf(
        "[from, sub, linked]",
        'import { from } from "conditional"; import { sub } from "conditional/sub"; import { linked } from "linked";',
      ),
    });
    symlinkSync("../store/linked@1/node_modules/linked", join(root, "node_modules/linked"));
    const beside = join(root, "store/linked@1/node_modules/beside/index.js");
    expect(await emitted("job.ts")).toEqual(["import", join(root, "node_modules/conditional"), beside]);
  });

  it("is the same bytes whether or not it had to be built with plugins", async () => {
    write({ "job.ts": jobOf("lib", 'import { lib } from "./lib.cjs";'), "lib.cjs": "exports.lib = 1;" });
    const plain = await bundleJob(join(root, "job.ts"));
    const withPlugins = await bundleJob(join(root, "job.ts"), { external: "unused" });
    expect(Buffer.from(plain.code).toString()).toBe(Buffer.from(withPlugins.code).toString());
  });

  it("is the same bytes from any working directory, and no longer than needed where it asks for no place", async () => {
    write({ "job.ts": jobOf("lib", 'import { lib } from "./lib.cjs";'), "lib.cjs": "exports.lib = 1;" });
    const before = process.cwd();
    const here = await bundleJob(join(root, "job.ts"));
    try {
      process.chdir(root);
      expect((await bundleJob("job.ts")).digest).toBe(here.digest);
    } finally {
      process.chdir(before);
    }
    expect(Buffer.from(here.code).toString()).not.toMatch(/fanfoldMeta|fanfoldDirname|fanfoldFilename/);
  });

  it("is named in errors by its place and line, as the author wrote it", async () => {
    write({
      "job.ts": `const here = import.meta.url; import { x } from "./nowhere.js"; export default [here, x];`,
    });
    const { code, message } = await refusal("job.ts");
    expect(code).toBe("JOB_BUNDLE_FAILED");
    expect(message).toMatch(/job\.ts:1:48:\n\s+1 │ const here = import\.meta\.url;/);
    expect(message).not.toContain("--external");
  });

  it("is known to those who watch the job's files, and installed packages are not", async () => {
    write({
      "job.ts": jobOf("[lib, out]", 'import { lib } from "./src/lib.js"; import out from "out";'),
      "src/lib.ts": "export const lib = __dirname; try { require('./missing'); } catch {}",
      "node_modules/out/index.js": "module.exports = 1;",
    });
    const sources = await sourcesOf(join(root, "job.ts"), { external: ["out"] });
    const own = sources.filter((path) => path.startsWith(root));
    expect(own.sort()).toEqual([join(root, "job.ts"), join(root, "src/lib.ts")]);
  });
});

const squeezed = 'addon.compressSync(Buffer.from("aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa")).length';

describe("a package with a native addon", () => {
  it("is loaded from node_modules where it has a binary package for each platform", async () => {
    mkdirSync(join(root, "node_modules"));
    symlinkSync(lz4Folder(), join(root, "node_modules/lz4-napi"));
    write({ "job.ts": jobOf(squeezed, 'import * as addon from "lz4-napi";') });
    expect(await emitted("job.ts")).toBeLessThan(40);
    const { code } = await bundleJob(join(root, "job.ts"));
    expect(Buffer.from(code).toString()).toContain(`require("${root}/node_modules/lz4-napi/index.js")`);
  });

  it("finds the package for its platform by a computed name, also if another package imports it", async () => {
    const native = "node_modules/outer/node_modules/native";
    write({
      "job.ts": jobOf("outer", 'import outer from "outer";'),
      "node_modules/outer/index.js": 'module.exports = require("native");',
      [`${native}/package.json`]: { optionalDependencies: { "native-linux-x64": "1" } },
      [`${native}/index.js`]: 'module.exports = require(["native", "linux", "x64"].join("-"));',
      [`${native}-linux-x64/index.js`]: "module.exports = 64;",
    });
    expect(await emitted("job.ts")).toBe(64);
  });

  it("finds the addon that it requires by its path", async () => {
    copyAddon(join(root, "node_modules/direct/build/Release/x.node"));
    write({
      "node_modules/direct/index.js": 'module.exports = require("./build/Release/x.node");',
      "job.ts": jobOf(squeezed, 'import * as addon from "direct";'),
      "own.ts": jobOf(squeezed, 'import addon from "./node_modules/direct/build/Release/x.node";'),
    });
    expect(await emitted("job.ts")).toBeLessThan(40);
    expect(await emitted("own.ts")).toBeLessThan(40);
  });

  it("finds the addon by its folder, or by the file that asks", async () => {
    copyAddon(join(root, "node_modules/by-folder/build/Release/x.node"));
    copyAddon(join(root, "node_modules/by-caller/build/x.node"));
    write({
      "node_modules/by-folder/index.js": 'module.exports = require("loader")(__dirname);',
      "node_modules/loader/index.js":
        'module.exports = (dir) => require(require("path").join(dir, "build/Release/x.node"));',
      "node_modules/by-caller/index.js": 'module.exports = require("bindings")("x");',
      "node_modules/by-caller/package.json": { dependencies: { bindings: "^1" } },
      "node_modules/bindings/index.js": `module.exports = (name) => {
        const caller = new Error().stack.split("\\n")[2].match(/\\((.*?):\\d+:\\d+\\)/)[1];
        return require(require("path").join(caller, "../build", name + ".node"));
      };`,
      "job.ts": jobOf(
        `[by, ${squeezed}]`,
        'import addon from "by-folder"; import { compressSync } from "by-caller"; const by = typeof compressSync;',
      ),
    });
    expect(await emitted("job.ts")).toEqual(["function", expect.any(Number)]);
  });

  it("is done without where the package has other means", async () => {
    write({
      "node_modules/careful/index.js": `let found = "no addon";
        try { found = require("./build/x.node"); } catch {}
        try { found = require("@careful/addon-linux-x64"); } catch {}
        module.exports = found;`,
      "job.ts": jobOf("found", 'import found from "careful";'),
    });
    expect(await emitted("job.ts")).toBe("no addon");
  });
});

describe("a package that asks for modules that are not installed", () => {
  const writeStore = (code: string, others: Readonly<Record<string, string>> = {}): void => {
    const job = jobOf("await open()", 'import { open } from "@s/store";').replace("(_line", "async (_line");
    write({ "node_modules/@s/store/index.js": `"use strict";\n${code}`, "job.ts": job, ...others });
    symlinkSync(".", join(root, "linked"));
  };

  it.each(["job.ts", "linked/job.ts"])("works while it does not get there: %s", async (jobFile) => {
    writeStore(`const drivers = { a: () => require("driver-a/promise"), b: () => import("@s/driver-b"), c: () => require("./c") };
      exports.open = () => Object.keys(drivers).length;`);
    expect(await emitted(jobFile)).toBe(3);
  });

  it("works where it is ready for that", async () => {
    writeStore(`let found;
      try { found = require("driver"); } catch (error) { found = error.code; }
      exports.open = async () => [found, await import("driver").catch((error) => error.code)];
      exports.other = () => require("driver");`);
    expect(await emitted("job.ts")).toEqual(["MODULE_NOT_FOUND", "ERR_MODULE_NOT_FOUND"]);
  });

  it.each([
    ['require("driver/promise")', "Cannot find module 'driver/promise'"],
    ['import("driver")', "Cannot find package 'driver'"],
    ['require("./driver")', "Cannot find module './driver'"],
  ])("fails when it gets there, each time, as without a bundle: %s", async (asking, message) => {
    writeStore(`exports.open = () => ${asking};`, { "driver.js": "exports.not = 'of the package'" });
    const job = await load("job.ts");
    for (let time = 0; time < 2; time += 1) {
      const reached = async (): Promise<unknown> => job.map("line", () => undefined, {} as never);
      await expect(reached()).rejects.toThrow(message);
    }
  });

  it("is named with what it lacks if it cannot be loaded without", async () => {
    writeStore('const driver = require("driver"); exports.open = driver.open;');
    const { code, message } = await refusal("job.ts");
    expect(code).toBe("JOB_LOAD_FAILED");
    expect(message).toContain("Cannot find module 'driver'");
    expect(message).toMatch(/Is driver installed\?.*--external /);
  });

  it("does not get a file of the same name that is beside the job, and nor does a module of the job", async () => {
    const guarded = `exports.found = "its default"; try { exports.found = require("./options"); } catch {}`;
    writeStore(`${guarded} exports.open = () => [exports.found, require("../../../lib/own.cjs").found];`, {
      "lib/own.cjs": guarded,
      "options.js": "module.exports = 'of the job'",
    });
    expect(await emitted("linked/job.ts")).toEqual(["its default", "its default"]);
  });

  it("does not keep the job's own mistakes from being found at once", async () => {
    writeStore('exports.open = () => require("driver");', {
      "own.ts": 'import "./job.js"; import("nowhere");',
    });
    const { code, message } = await refusal("own.ts");
    expect(code).toBe("JOB_BUNDLE_FAILED");
    expect(message).toContain("own.ts:1:26");
    expect(message).not.toContain("driver");
  });
});

describe("a package left outside by name", () => {
  const files = {
    "node_modules/esm/package.json": { type: "module", exports: "./main.js" },
    "node_modules/esm/main.js": "export const esm = import.meta.url; export default 1;",
    "node_modules/@s/cjs/lib/deep.js": "exports.cjs = __filename;",
    "node_modules/user/index.js": "exports.both = [require('esm').esm, require('@s/cjs/lib/deep').cjs];",
    "job.ts": jobOf(
      "[one, esm, cjs, both]",
      'import one, { esm } from "esm"; import { cjs } from "@s/cjs/lib/deep.js"; import { both } from "user";',
    ),
  };

  it.each([[["esm", "@s/cjs"]], [["esm", "@s/*"]], [["*"]]])(
    "is loaded as its importers see it: %j",
    async (external) => {
      write(files);
      const [esm, cjs] = [
        pathToFileURL(join(root, "node_modules/esm/main.js")).href,
        join(root, "node_modules/@s/cjs/lib/deep.js"),
      ];
      expect(await emitted("job.ts", { external })).toEqual([1, esm, cjs, [esm, cjs]]);
      const { code } = await bundleJob(join(root, "job.ts"), { external });
      expect(Buffer.from(code).toString()).not.toContain("exports.cjs =");
    },
  );

  it("may be given alone, and is no path", async () => {
    write(files);
    expect(await emitted("job.ts", { external: "esm" })).toHaveLength(4);
    for (const external of ["./lib.js", "", "node:fs"])
      expect(await refusal("job.ts", { external })).toMatchObject({
        code: "USAGE",
        message: expect.stringContaining(JSON.stringify(external)),
      });
  });

  it("must be on every machine that loads the job", async () => {
    write({ ...files, "cjs-only.ts": jobOf("cjs", 'import { cjs } from "@s/cjs/lib/deep.js";') });
    for (const jobFile of ["job.ts", "cjs-only.ts"]) {
      const { code } = await bundleJob(join(root, jobFile), { external: ["esm", "@s/cjs"] });
      writeFileSync(join(root, `${jobFile}.mjs`), code);
    }
    rmSync(join(root, "node_modules"), { recursive: true });
    for (const [jobFile, path] of [
      ["job.ts", "esm/main.js"],
      ["cjs-only.ts", "@s/cjs/lib/deep.js"],
    ] as const) {
      await expect(loadJob(join(root, `${jobFile}.mjs`), jobFile)).rejects.toMatchObject({
        code: "JOB_LOAD_FAILED",
        message: expect.stringMatching(new RegExp(`${path}.*must be installed on every machine`, "s")),
      });
    }
  });

  it("need not be there at all when nothing asks for it", async () => {
    write({ "job.ts": jobOf("1", 'export const later = () => require("not-installed");') });
    const { code, message } = await refusal("job.ts");
    expect(code).toBe("JOB_BUNDLE_FAILED");
    expect(message).toContain("--external not-installed");
    expect(await emitted("job.ts", { external: ["not-installed"] })).toBe(1);
  });

  it("is proposed when a file of the package cannot be bundled", async () => {
    write({
      "node_modules/@s/odd/index.js": "require('./page.html');",
      "node_modules/@s/odd/page.html": "<p>",
      "job.ts": jobOf("1", 'import "@s/odd";'),
    });
    expect((await refusal("job.ts")).message).toContain("--external @s/odd");
  });

  it("is proposed when it looks for its own modules by names that it computes", async () => {
    write({
      "node_modules/@s/computed/index.js":
        'const name = ["./drivers", "x"].join("/"); exports.load = () => require(name).x;',
      "node_modules/@s/computed/drivers/x.js": "exports.x = 7;",
      "job.ts": jobOf("x", 'import { load } from "@s/computed"; const x = load();'),
    });
    const run = runJob(join(root, "job.ts"), { inputs: join(root, "job.ts"), out: join(root, "out") });
    await expect(run).rejects.toMatchObject({
      code: "JOB_LOAD_FAILED",
      message: expect.stringContaining("--external @s/computed"),
    });
    expect(await emitted("job.ts", { external: "@s/computed" })).toBe(7);
  });

  it("is proposed when it makes the bundle too large to be sent", async () => {
    write({
      "node_modules/small/index.js": "module.exports = 1;",
      "node_modules/large/index.js": `module.exports = "${"x".repeat(bundleBytesMax)}";`,
      "job.ts": jobOf("[small, large.length]", 'import small from "small"; import large from "large";'),
    });
    const { code, message } = await refusal("job.ts");
    expect(code).toBe("JOB_BUNDLE_FAILED");
    expect(message).toContain("--external large");
    expect(await emitted("job.ts", { external: "large" })).toEqual([1, bundleBytesMax]);
  });
});
