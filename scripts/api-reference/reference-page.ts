/** Generates `docs/api-reference.md`: each name that users call, with its docstring, examples, signatures and options. */
import { describedElsewhere, namesIn } from "./called-names.js";
import { docsText, examplesOf } from "./docstring.js";
import { exampleTables } from "./example-tables.js";
import type { Declaration, Member } from "./exported-names.js";
import { type PublicName, publicNames } from "./public-names.js";
import { type Section, sectionsOf } from "./sections.js";

/** `packages` is the folder of the built packages. */
export function referencePage(packages: string): string {
  const sections = sectionsOf(publicNames(packages));
  const targets = new Map([
    ...sections.flatMap(({ entries }) => entries.map(({ name }) => [name, anchorOf(name)] as const)),
    ...describedElsewhere,
  ]);
  return `# API reference

This page lists every public function and pipeline step. [Steps](pipelines.md) shows how to use them together, and
[Errors](errors.md) explains the error codes. Import the functions from \`fanfold\`, unless their section names another module.

The main steps and functions come first, and most programs need no others. The [lower-level steps](#lower-level-steps) and
[functions](#lower-level-functions) are fully supported too, and each names its main counterpart. Exports that are marked
\`@internal\` serve Fanfold's own command and packages, and are not listed.

Most examples are expressions inside a pipeline's \`plan\` with the three inputs below. A comment after an example shows the resulting rows or value. Here
they come from a single task; with several tasks, the order of rows after a shuffle can differ.

${tablesText()}

\`pnpm docs:api\` generates this page from the docstrings, which your editor shows too. The tests compile and run all examples, and check their results.

${sections.map((section) => sectionText(section, targets)).join("\n\n")}

## Types that other pages describe

${[...describedElsewhere].map(([name, link]) => `[${name}](${link})`).join(", ")}
`;
}

/** The address of each name's description. */
type Targets = ReadonlyMap<string, string>;

function anchorOf(name: string): string {
  return `#${name.toLowerCase().replace(".", "")}`;
}

function tablesText(): string {
  const lines = Object.entries(exampleTables).map(([name, { rows }]) => {
    const texts = rows.map((row) =>
      Object.entries(row).map(([field, value]) => `${field}: ${JSON.stringify(value)}`),
    );
    return `| \`${name}\` | ${texts.map((fields) => `\`{ ${fields.join(", ")} }\``).join("<br>")} |`;
  });
  return ["| Input | Rows |", "|---|---|", ...lines].join("\n");
}

function sectionText({ heading, entries }: Section, targets: Targets): string {
  const index = entries
    .filter(({ declarations }) => declarations[0]?.kind !== "interface")
    .map(({ name }) => name);
  return paragraphs([
    `## ${heading}`,
    links(index, targets),
    ...entries.map((entry) => entryText(entry, targets)),
  ]);
}

function entryText({ name, declarations }: PublicName, targets: Targets): string {
  const calls = declarations.filter(({ kind }) => kind === "function").map((each) => callText(name, each));
  const bases = /^interface \w+(?:<.*?>)? extends (.*) \{/.exec(declarations[0]?.text ?? "")?.[1] ?? "";
  const types = [...namesIn(declarations)].filter(
    (word) => word !== name && /^[A-Z]/.test(word) && targets.has(word) && !bases.includes(word),
  );
  return paragraphs([
    `### ${name}`,
    [...new Set(calls)].join(", "),
    [
      docsText(declarations[0]?.docs ?? ""),
      bases === "" ? "" : `Extends ${basesText(bases, targets)}.`,
      types.length === 0 ? "" : `See ${links(types, targets)}.`,
    ]
      .filter((sentence) => sentence !== "")
      .join(" "),
    ...declarations.flatMap(({ docs }) => examplesOf(docs)).map(codeBlock),
    signaturesText(declarations),
    declarations
      .flatMap(({ members }) => members)
      .filter((member) => member.name !== "")
      .map(memberText)
      .join("\n"),
  ]);
}

/** The full types are long, so they are collapsed. */
function signaturesText(declarations: readonly Declaration[]): string {
  const signatures = declarations.filter(({ kind }) => kind === "function").map(({ text }) => codeOf(text));
  if (signatures.length === 0) return "";
  const summary = signatures.length === 1 ? "Signature" : "Signatures";
  return `<details><summary>${summary}</summary>\n\n${codeBlock(signatures.join("\n"))}\n\n</details>`;
}

/** Returns a declaration on one line, without comments and the modifiers that do not concern callers. */
function codeOf(text: string): string {
  return text
    .replaceAll(/\/\*\*[\s\S]*?\*\/|(?<!-)\breadonly |\bconst |;$/g, "")
    .replaceAll(/\s+/g, " ")
    .replaceAll("; }", " }");
}

function codeBlock(code: string): string {
  return `\`\`\`ts\n${code}\n\`\`\``;
}

function basesText(bases: string, targets: Targets): string {
  return bases
    .replaceAll(/Omit<(\w+), ([^>]*)>/g, "$1 without `$2`")
    .replaceAll(/\b[A-Z]\w+/g, (name) => (targets.has(name) ? links([name], targets) : `\`${name}\``));
}

function callText(name: string, { text, parameters, returnType }: Declaration): string {
  // Callers write the type of unchecked records; all other type arguments are inferred.
  const record = /^function \w+<T (?:extends \w+ )?= /.test(text) ? "<T>" : "";
  const callee = name.replace(/^PlanTools\./, "").replace(/^\w+\./, (owner) => owner.toLowerCase());
  return `\`${returnType.startsWith("Promise<") ? "await " : ""}${callee}${record}(${parameters.join(", ")})\``;
}

function memberText({ text, docs }: Member): string {
  return `* \`${codeOf(text)}\`${docs === "" ? "" : `: ${docsText(docs).replaceAll(/\s+/g, " ")}`}`;
}

function links(names: readonly string[], targets: Targets): string {
  return names.map((name) => `[${name}](${targets.get(name)})`).join(", ");
}

function paragraphs(texts: readonly string[]): string {
  return texts.filter((text) => text !== "").join("\n\n");
}
