/** Turns the `@example`s of public docstrings into modules that have to compile and run. */
import { examplesOf } from "../../scripts/api-reference/docstring.js";
import { exampleTables } from "../../scripts/api-reference/example-tables.js";
import type { PublicName } from "../../scripts/api-reference/public-names.js";
import { stepsOf } from "../../scripts/api-reference/sections.js";

export function docstringSamples(all: readonly PublicName[]): readonly string[] {
  return [...all, ...stepsOf(all)]
    .flatMap(({ declarations }) => declarations)
    .flatMap(({ docs }) => examplesOf(docs))
    .map((code) =>
      withImports(usedIn(code, Object.keys(exampleTables)).length > 0 ? inPipeline(code) : code, all),
    );
}

/** Runs an expression of a plan on the example tables, and compares its rows with the comment that follows it. */
function inPipeline(example: string): string {
  const [code = "", expected] = example.split("\n// ");
  const names = usedIn(code, Object.keys(exampleTables));
  const tables = Object.entries(exampleTables).filter(([name]) => names.includes(name));
  const inputs = tables.map(([name, { fields }]) => `${name}: jsonLines(${JSON.stringify({ fields })})`);
  const records = Object.fromEntries(tables.map(([name, { rows }]) => [name, rows]));
  const tools = usedIn(code, ["repeat", "value"]);
  return `import assert from "node:assert/strict";

const pipeline = definePipeline({
  name: "example",
  inputs: { ${inputs.join(", ")} },
  plan: ({ ${names.join(", ")} }${tools.length === 0 ? "" : `, { ${tools.join(", ")} }`}) => ({ result: ${code} }),
});
const { outputs, warnings } = await testJob(pipeline, { records: ${JSON.stringify(records)} });
assert.equal(warnings, undefined);
${expected === undefined ? "assert.ok(outputs.result);" : `assert.deepEqual<unknown>(outputs.result, [${expected}]);`}`;
}

/** Returns the names that the code uses as variables, and not in strings or as fields. */
function usedIn(code: string, names: readonly string[]): readonly string[] {
  const bare = code.replaceAll(/(from )?"[^"]*"/g, '""');
  return names.filter((name) => new RegExp(`(?<![.\\w]|const )${name}\\b(?!:)`).test(bare));
}

function withImports(code: string, all: readonly PublicName[]): string {
  const names = usedIn(
    code,
    // A plan gets these two as arguments.
    all.map(({ name }) => name).filter((name) => name !== "repeat" && name !== "value"),
  );
  const imports = [...new Set(all.map(({ module }) => module))].flatMap((module) => {
    const used = all
      .filter((entry) => entry.module === module && names.includes(entry.name))
      .map(({ name, declarations }) => {
        const isType = declarations[0]?.kind === "interface" || declarations[0]?.kind === "type";
        return isType ? `type ${name}` : name;
      });
    return used.length === 0 ? [] : [`import { ${used.sort().join(", ")} } from "${module}";`];
  });
  return `${imports.join("\n")}\n\n${code}\n`;
}
