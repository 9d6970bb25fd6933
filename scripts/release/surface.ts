/** Lists what programs can use of the built checkout, for `test/released/surface.test.ts`. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { adviceCodes, doubtCodes } from "@fanfold/job";
import { httpRoutes } from "@fanfold/monitor";
import { parseSync } from "vite";
import { type Declaration, ExportedNames } from "../api-reference/exported-names.js";

export async function surface(): Promise<object> {
  const entries: Record<string, { types?: string; default: string }> = JSON.parse(
    readFileSync("package.json", "utf8"),
  ).exports;
  const exports: Record<string, object> = {};
  for (const [path, { types, default: code }] of Object.entries(entries)) {
    if (types === undefined) continue;
    const names = new ExportedNames(resolve("packages")).of(sourceOf(types));
    const declared = [...names].flatMap(([name, all]) =>
      all
        .filter(({ kind }) => kind !== "function" && kind !== "constant")
        .map((type) => [name, type] as const),
    );
    exports[path.replace(".", "fanfold")] = {
      values: Object.keys(await import(resolve(code))),
      types: Object.fromEntries(declared.map(([name, type]) => [name, membersOf(type)])),
      typeArguments: Object.fromEntries(declared.map(([name, type]) => [name, typeArgumentsOf(type)])),
    };
  }
  return {
    exports,
    commands: Object.fromEntries(commandsOf([])),
    routes: httpRoutes.map(({ method, path }) => `${method} ${path}`),
    warningCodes: { doubts: doubtCodes, advice: adviceCodes },
  };
}

function sourceOf(types: string): string {
  return types.replace("./dist/types/fanfold", "fanfold/dist");
}

function membersOf({ members }: Declaration): readonly string[] {
  const own = members.filter(({ name, text }) => name !== "" && !/^(?:static |constructor\()/.test(text));
  return [...new Set(own.map(({ name }) => name))].sort();
}

function typeArgumentsOf({ text }: Declaration): number {
  const [node] = parseSync("type.d.ts", `declare ${text}`).program.body;
  return node !== undefined && "typeParameters" in node
    ? (node.typeParameters?.params.filter((each) => !each.default).length ?? 0)
    : 0;
}

function* commandsOf(words: readonly string[]): Generator<readonly [string, object]> {
  const help = execFileSync(process.execPath, ["packages/cli/bin/fanfold.js", ...words, "--help"], {
    encoding: "utf8",
  });
  const usage = /^Usage: (.+)$/m.exec(help)![1]!;
  const flags = Array.from(help.matchAll(/^ {2}(?:-\w, )?(--[\w-]+)/gm), ([, flag]) => flag);
  yield [words.join(" ") || "fanfold", { usage, flags }];
  if (!usage.includes("[command]")) return;
  for (const section of help.split("\n\n").filter((text) => !/^(?:Arguments|Examples?):/.test(text)))
    for (const [, name] of section.matchAll(/^ {2}(?!help |fanfold )([a-z][\w-]*)(?: [[<]\S+)* {2}/gm))
      yield* commandsOf([...words, name!]);
}
