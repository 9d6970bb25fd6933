/** Makes `docs/commands.md` from the definitions that `--help` prints. */
import { createProgram, verbs } from "../../packages/cli/src/program.js";
import { clusterOptions, runOptions } from "../../packages/cli/src/verbs/options.js";
import type { Verb } from "../../packages/cli/src/verbs/verb.js";

type Options = NonNullable<Verb["options"]>;

const help = createProgram().createHelp();
/** Sets of options that many commands take are listed once. */
const sets = [
  { title: "Job options", anchor: "job-options", options: runOptions },
  { title: "Connection options", anchor: "connection-options", options: clusterOptions },
];

const escaped = (text: string): string => text.replace(/[\\|<*~]/g, "\\$&");
const rowOf = (syntax: string, text: string): string =>
  `| \`${syntax.replaceAll("|", "\\|")}\` | ${escaped(text)} |`;
const rowsOf = (options: Options): string[] =>
  options.filter(({ hidden }) => !hidden).map((each) => rowOf(each.flags, help.optionDescription(each)));
const tableOf = (rows: readonly string[]): string[] =>
  rows.length === 0 ? [] : [["| Argument or option | Meaning |", "|---|---|", ...rows].join("\n")];

function sectionOf({ name, summary, args = [], options = [], examples }: Verb): string[] {
  const taken = sets.filter((set) => set.options.every((each) => options.includes(each)));
  const own = options.filter((each) => !taken.some((set) => set.options.includes(each)));
  const links = taken.map(({ title, anchor }) => `the [${title.toLowerCase()}](#${anchor})`);
  const argumentRows = args.map(([syntax, text, fallback]) =>
    rowOf(syntax, fallback === undefined ? text : `${text} (default: "${fallback}")`),
  );
  return [
    `### fanfold ${name}`,
    `${escaped(summary).replace(/^./, (first) => first.toUpperCase())}.`,
    ["```sh", ...examples, "```"].join("\n"),
    ...tableOf([...argumentRows, ...rowsOf(own)]),
    ...(links.length === 0 ? [] : [`It takes ${links.join(" and ")}.`]),
  ];
}

export function commandList(): string {
  return [
    "# Commands and options",
    "This page lists what `fanfold COMMAND --help` prints. For an introduction, settings and exit codes, see [Command line](cli.md).",
    ...[...new Set(verbs.map(({ group }) => group))].flatMap((group) => [
      `## ${group.replace(/:$/, "")}`,
      ...verbs.filter((verb) => verb.group === group).flatMap(sectionOf),
    ]),
    ...sets.flatMap(({ title, options }) => [`## ${title}`, ...tableOf(rowsOf(options))]),
  ].join("\n\n");
}
