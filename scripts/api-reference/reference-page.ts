/** `docs/api-reference.md`: each name that users call, with its docstring and its options. Generic types and examples are left to editors. */
import { calledNames, describedElsewhere, namesIn } from "./called-names.js";
import type { Declaration, Member } from "./exported-names.js";
import { type PublicName, publicNames } from "./public-names.js";

/** `packages` is the folder of the built packages. */
export function referencePage(packages: string): string {
  const all = publicNames(packages);
  const called = calledNames(new Map(all.map(({ name, declarations }) => [name, declarations])));
  const listed = all
    .filter(({ name }) => called.has(name) && !describedElsewhere.has(name))
    .map((entry) => ({ ...entry, declarations: called.get(entry.name) ?? [] }))
    .sort((a, b) => a.name.localeCompare(b.name, "en"));
  const targets = new Map([
    ...listed.map(({ name }) => [name, `#${name.toLowerCase()}`] as const),
    ...describedElsewhere,
  ]);
  const sections = [...new Set(all.map(({ module }) => module))].map((module) => {
    const own = listed.filter((entry) => entry.module === module && !isInterface(entry));
    return section(`Module \`${module}\``, own, targets);
  });
  return `# Reference of the job API

\`pnpm docs:api\` generates this page from the docstrings. Your editor shows the same text with full types and examples. [job-api.md](job-api.md) and
[pipelines.md](pipelines.md) show how to use these functions together, and [errors.md](errors.md) explains the error codes.

${[...sections, section("Options and results", listed.filter(isInterface), targets)].join("\n\n")}
`;
}

/** The address of each name's description. */
type Targets = ReadonlyMap<string, string>;

function isInterface({ declarations }: PublicName): boolean {
  return declarations[0]?.kind === "interface";
}

function section(heading: string, entries: readonly PublicName[], targets: Targets): string {
  const index = links(
    entries.filter((entry) => !isInterface(entry)).map(({ name }) => name),
    targets,
  );
  return paragraphs([`## ${heading}`, index, ...entries.map((entry) => entryText(entry, targets))]);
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
    declarations
      .flatMap(({ members }) => members)
      .filter((member) => member.name !== "")
      .map(memberText)
      .join("\n"),
  ]);
}

function basesText(bases: string, targets: Targets): string {
  return bases
    .replaceAll(/Omit<(\w+), ([^>]*)>/g, "$1 without `$2`")
    .replaceAll(/\b[A-Z]\w+/g, (name) => (targets.has(name) ? links([name], targets) : `\`${name}\``));
}

function callText(name: string, { text, parameters }: Declaration): string {
  // Callers write the type of unchecked records; all other type arguments are inferred.
  const record = /^function \w+<T (?:extends \w+ )?= /.test(text) ? "<T>" : "";
  return `\`${text.includes("): Promise<") ? "await " : ""}${name}${record}(${parameters.join(", ")})\``;
}

function memberText({ text, docs }: Member): string {
  const code = text
    .replaceAll(/\/\*\*[\s\S]*?\*\/|\breadonly |;$/g, "")
    .replaceAll(/\s+/g, " ")
    .replaceAll("; }", " }");
  return `* \`${code}\`${docs === "" ? "" : `: ${docsText(docs).replaceAll(/\s+/g, " ")}`}`;
}

/** Returns the prose, the parameters, and the codes that are thrown: `errors.md` says what they mean. */
function docsText(docs: string): string {
  const [prose = "", ...tags] = docs.split(/(?:^|\s)(?=@(?:throws|example|returns|param)\b)/);
  const sentences = [prose.replaceAll(/\{@link (\w+)\}/g, "`$1`").trim()];
  for (const tag of tags) {
    const [, kind = "", text = ""] = /^@(\w+)\s*([\s\S]*?)\.?\s*$/.exec(tag) ?? [];
    if (kind === "throws") sentences.push(`Throws ${thrownText(text)}.`);
    if (kind === "returns") sentences.push(`Returns ${text}.`);
    if (kind === "param") sentences.push(`${text.replace(/^\S+/, "`$&` is")}.`);
  }
  return sentences.join(" ");
}

/** Shortens each clause that begins with an error code to its codes. */
function thrownText(text: string): string {
  return text
    .split(/;\s+/)
    .map((clause) => (/^`[A-Z_]+`/.test(clause) ? clause.match(/`[A-Z_]+`/g)?.join(", ") : clause))
    .join("; ")
    .replaceAll("`; `", "`, `")
    .replace(/…$/, "and others");
}

function links(names: readonly string[], targets: Targets): string {
  return names.map((name) => `[${name}](${targets.get(name)})`).join(", ");
}

function paragraphs(texts: readonly string[]): string {
  return texts.filter((text) => text !== "").join("\n\n");
}
