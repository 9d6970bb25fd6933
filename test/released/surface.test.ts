/** The names and options of the last release still exist: see `README.md` beside this file. */
import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { type ChainOptions, from } from "fanfold";
import { afterAll, describe, expect, it } from "vitest";
import { httpRoutes } from "../../packages/monitor/src/http/routes.js";
import { fanfold } from "../harness/fanfold-process.js";
import { lastRelease } from "./built-release.js";

interface Surface {
  readonly exports: Readonly<
    Record<
      string,
      {
        readonly values: readonly string[];
        readonly types: Readonly<Record<string, readonly string[]>>;
        /** How many arguments each generic type needed. */
        readonly typeArguments: Readonly<Record<string, number>>;
      }
    >
  >;
  readonly commands: Readonly<Record<string, { readonly flags: readonly string[] }>>;
  readonly routes: readonly string[];
  readonly warningCodes: Readonly<Record<"doubts" | "advice", NonNullable<ChainOptions["ignoreWarnings"]>>>;
  /** By module, or `commands`: the written page of the manual that shows a name. Without this record, every name is promised. */
  readonly shownIn?: Readonly<Record<string, Readonly<Record<string, string | null>>>>;
}

const root: string = fileURLToPath(new URL("../../", import.meta.url));
/** Inside the checkout, so that `fanfold` resolves as it does for any package here; ignored by git. */
const dir = join(root, ".fanfold", `surface-${process.pid}`);
const surface: Surface = JSON.parse(
  readFileSync(new URL(`${lastRelease}/surface.json`, import.meta.url), "utf8"),
);

afterAll(() => rmSync(dir, { recursive: true, force: true }));

/** No page shows these classes. The record's search for names has marked their members with common names, such as `close`. */
const markedInError = /^(?:CoordinatorClient|HeldOutput)\./;

function isPromised(group: string, name: string): boolean {
  return !markedInError.test(name) && surface.shownIn?.[group]?.[name] !== null;
}

/** A program that compiles only if every promised name is there, with every promised member. */
function programOf(module: string): string {
  const { values, types, typeArguments } = surface.exports[module]!;
  const members = Object.entries(types).flatMap(([type, keys]) => {
    const count = typeArguments[type] ?? 0;
    const given = count === 0 ? "" : `<${Array.from({ length: count }, () => "any").join()}>`;
    return [
      ...(isPromised(module, type) ? [`({}) as unknown as all.${type}${given};`] : []),
      ...keys
        .filter((key) => isPromised(module, `${type}.${key}`))
        .map((key) => `({}) as keyof all.${type}${given} satisfies unknown as "${key}";`),
    ];
  });
  const uses = values.filter((name) => isPromised(module, name)).map((name) => `void all.${name};`);
  return [`import * as all from "${module}";`, "void all;", ...uses, ...members, ""].join("\n");
}

describe(`the surface of ${lastRelease}`, () => {
  it("compiles: every function, type and member that its manual shows", () => {
    mkdirSync(dir, { recursive: true });
    const compilerOptions = {
      composite: false,
      isolatedDeclarations: false,
      declaration: false,
      declarationMap: false,
    };
    const config = { extends: join(root, "tsconfig.base.json"), compilerOptions, include: ["*.ts"] };
    writeFileSync(join(dir, "tsconfig.json"), JSON.stringify(config));
    for (const [index, module] of Object.keys(surface.exports).entries())
      writeFileSync(join(dir, `${index}.ts`), programOf(module));
    const tsc = join(root, "node_modules", ".bin", "tsc");
    expect(spawnSync(tsc, ["-p", dir], { encoding: "utf8" }).stdout).toBe("");
  });

  it("runs: every warning code can be ignored", async () => {
    const { doubts, advice } = surface.warningCodes;
    expect(await from([1]).count({ ignoreWarnings: [...doubts, ...advice] })).toBe(1);
  });

  it("runs: every command takes the flags that its manual shows", async () => {
    const missing: string[] = [];
    for (const [name, { flags }] of Object.entries(surface.commands)) {
      if (!isPromised("commands", name)) continue;
      const { stdout } = await fanfold([...(name === "fanfold" ? [] : name.split(" ")), "--help"]);
      const offered: readonly string[] = stdout.match(/--[\w-]+/g) ?? [];
      const lacking = flags.filter((flag) => !offered.includes(flag)).map((flag) => `${name} ${flag}`);
      missing.push(...lacking.filter((flag) => isPromised("commands", flag)));
    }
    expect(missing).toEqual([]);
  });

  it("has every HTTP route", () => {
    const routes = httpRoutes.map(({ method, path }) => `${method} ${path}`);
    expect(routes).toEqual(expect.arrayContaining([...surface.routes]));
  });
});
