/** What programs and scripts could use of the released version is still there: see `README.md` beside this file. */
import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type ChainOptions, from } from "fanfold";
import { afterAll, describe, expect, it } from "vitest";
import { ExportedNames } from "../../scripts/api-reference/exported-names.js";
import { fanfold } from "../harness/fanfold-process.js";
import { releases } from "./built-release.js";

interface Surface {
  readonly exports: Readonly<
    Record<
      string,
      {
        readonly values: readonly string[];
        readonly types: Readonly<Record<string, readonly string[]>>;
        /** How many arguments each generic type needed. The oldest records do not say. */
        readonly typeArguments?: Readonly<Record<string, number>>;
      }
    >
  >;
  readonly commands: Readonly<Record<string, { readonly usage: string; readonly flags: readonly string[] }>>;
  /** Recorded since 0.8.0. */
  readonly warningCodes?: Readonly<Record<"doubts" | "advice", NonNullable<ChainOptions["ignoreWarnings"]>>>;
}

const root: string = fileURLToPath(new URL("../../", import.meta.url));
/** Inside the checkout, so that `fanfold` resolves as it does for any package here; ignored by git. */
const dir = join(root, ".fanfold", `surface-${process.pid}`);
const entries: Readonly<Record<string, string>> = {
  fanfold: "index",
  "fanfold/duckdb": "duckdb",
  "fanfold/laws": "laws/index",
  "fanfold/postgres": "postgres",
  "fanfold/testing": "testing/index",
  "fanfold/job-entry": "job-entry",
};

const exportedNames = new ExportedNames(join(root, "packages"));

afterAll(() => rmSync(dir, { recursive: true, force: true }));

/** How many type parameters a declaration such as `interface Pair<K extends Key, V>` has. */
function typeParameters(declaration: string): number {
  const list = /^(?:class|interface|type) \w+<((?:[^<>]|<[^<>]*>)*)>/.exec(declaration)?.[1];
  if (list === undefined) return 0;
  return list.replaceAll(/<[^<>]*>|\[[^\]]*\]/g, "").split(",").length;
}

/** A program that compiles only if every exported name is there, with every member. */
function programOf({ exports }: Surface, module: string): string {
  const names = exportedNames.of(`fanfold/dist/${entries[module]}.d.ts`);
  const { values, types, typeArguments } = exports[module] ?? { values: [], types: {} };
  const members = Object.entries(types).flatMap(([type, keys]) => {
    const count =
      typeArguments === undefined
        ? typeParameters(names.get(type)?.[0]?.text ?? "")
        : (typeArguments[type] ?? 0);
    const given = count === 0 ? "" : `<${Array.from({ length: count }, () => "any").join()}>`;
    return keys.map((key) => `({}) as keyof all.${type}${given} satisfies unknown as "${key}";`);
  });
  const uses = values.map((name) => `void all.${name};`);
  return [`import * as all from "${module}";`, ...uses, ...members, ""].join("\n");
}

/** The releases share most commands, and today's help is the same for all of them. */
const helps = new Map<string, string>();

async function helpOf(command: string): Promise<string> {
  const words = command === "fanfold" ? [] : command.split(" ");
  const help = helps.get(command) ?? (await fanfold([...words, "--help"])).stdout;
  helps.set(command, help);
  return help;
}

function surfaceOf(release: string): Surface {
  return JSON.parse(readFileSync(new URL(`${release}/surface.json`, import.meta.url), "utf8"));
}

it(`every function, type and member compiles: ${releases.join(", ")}`, () => {
  mkdirSync(dir, { recursive: true });
  const compilerOptions = {
    composite: false,
    isolatedDeclarations: false,
    declaration: false,
    declarationMap: false,
  };
  const config = { extends: join(root, "tsconfig.base.json"), compilerOptions, include: ["*.ts"] };
  writeFileSync(join(dir, "tsconfig.json"), JSON.stringify(config));
  for (const release of releases) {
    const surface = surfaceOf(release);
    for (const [index, module] of Object.keys(surface.exports).entries())
      writeFileSync(join(dir, `${release}-${index}.ts`), programOf(surface, module));
  }
  const tsc = join(root, "node_modules", ".bin", "tsc");
  expect(spawnSync(tsc, ["-p", dir], { encoding: "utf8" }).stdout).toBe("");
});

describe.each(releases)("the surface of %s", (release) => {
  const { commands, warningCodes } = surfaceOf(release);

  if (warningCodes !== undefined)
    it("runs: every warning code can be ignored", async () => {
      expect(
        await from([1]).count({ ignoreWarnings: [...warningCodes.doubts, ...warningCodes.advice] }),
      ).toBe(1);
    });

  it("runs: every command takes its flags", async () => {
    const missing: string[] = [];
    for (const [name, { flags }] of Object.entries(commands)) {
      const help = await helpOf(name);
      missing.push(...flags.filter((flag) => !help.includes(flag)).map((flag) => `${name} ${flag}`));
    }
    expect(missing).toEqual([]);
  });
});
