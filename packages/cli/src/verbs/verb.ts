/**
 * Describes a subcommand (a verb) as data: its name, options, examples and implementation. The implementation
 * is loaded only when it is called, because start-up time dominates short jobs.
 */
import { FanfoldError } from "@fanfold/job";
import { Argument, type Command, InvalidArgumentError, type Option } from "commander";
import { printErrorInstead } from "../display/json-answer.js";

export interface Verb {
  /** One word, or two for a verb of a group: `token create`. */
  readonly name: string;
  readonly summary: string;
  /** The heading under which the help lists this subcommand. */
  readonly group: string;
  /** Syntax and description of each argument, e.g. `["<id>", "the job's id"]`; a third element is its default. */
  readonly args?: readonly (readonly [syntax: string, description: string, fallback?: string])[];
  readonly options?: readonly Option[];
  /** Example command lines. They must work as written, apart from the names of files and jobs. */
  readonly examples: readonly [string, ...string[]];
  /** Loads the function that is called with the arguments, followed by the options. */
  load(program: Command): Promise<VerbAction>;
}

/**
 * A verb's implementation. Its parameters are untyped here, because they depend on the verb's `args` and
 * `options`.
 */
export type VerbAction = (...words: never[]) => unknown;

/** The required options. They are checked after parsing, so that a misspelled option is reported first. */
const neededOptions = new WeakSet<Option>();

export function needed(option: Option): Option {
  neededOptions.add(option);
  option.description = `${option.description} (required)`;
  return option;
}

/** Formats a commander error like any other error: one line with the code, the problem and the next step. */
export function usageErrorText(text: string, path: string): string {
  // Commander lists surplus arguments. One may be an invitation or a token, which must not reach a log.
  const what = text
    .trim()
    .replace(/^error: /, "")
    .replace(/^(too many arguments.*? but got \d+): .*/s, "$1");
  const line = what.replace(/\n\((Did you mean .*)\)$/, ". $1");
  const end = /[.?]$/.test(line) ? "" : ".";
  return `error USAGE: ${line}${end} See: fanfold ${path === "" ? "" : `${path} `}--help\n`;
}

/** Validates an id early. The protocol would also reject an invalid one, but with a less helpful message. */
function checkedId(id: string): string {
  if (/^[A-Za-z0-9_][A-Za-z0-9._-]{0,99}$/.test(id)) return id;
  throw new InvalidArgumentError("An id can contain only letters, digits, '.', '_' and '-'.");
}

/** Adds a verb, making its group's command when it has two words. */
export function addVerb(program: Command, verb: Verb): void {
  const words = verb.name.split(" ");
  const last = words.at(-1) ?? verb.name;
  const parent = words.length === 1 ? program : groupOf(program, words[0] ?? "", verb);
  const command = commandOf(parent, last).description(verb.summary);
  if (words.length === 1) command.helpGroup(verb.group);
  for (const [syntax, description, fallback] of verb.args ?? []) {
    const argument = new Argument(syntax, description);
    if (syntax === "<id>") argument.argParser(checkedId);
    if (syntax === "<id...>") {
      argument.argParser((id: string, before: readonly string[] | undefined) => [
        ...(before ?? []),
        checkedId(id),
      ]);
    }
    command.addArgument(fallback === undefined ? argument : argument.default(fallback));
  }
  for (const option of verb.options ?? []) command.addOption(option);
  const lines = verb.examples.map((example) => `  ${example}`);
  command.addHelpText("after", `\nExample${lines.length > 1 ? "s" : ""}:\n${lines.join("\n")}\n`);
  command.action(async (...given: unknown[]) => {
    // Commander passes the command object as the last argument, and no verb needs it.
    const action = await verb.load(program);
    try {
      const missing = verb.options?.find(
        (option) => neededOptions.has(option) && command.getOptionValue(option.attributeName()) === undefined,
      );
      if (missing !== undefined) {
        throw new FanfoldError("USAGE", `${missing.flags} is required. See: fanfold ${verb.name} --help`);
      }
      await action(...(given.slice(0, -1) as never[]));
    } catch (error) {
      if (isJsonAsked(given.at(-2))) printErrorInstead(error);
      throw error;
    }
  });
}

function isJsonAsked(options: unknown): boolean {
  return typeof options === "object" && options !== null && "json" in options && options.json === true;
}

function groupOf(program: Command, name: string, verb: Verb): Command {
  const known = program.commands.find((command) => command.name() === name);
  return (
    known ??
    commandOf(program, name)
      .description(groupSummaries[name] ?? name)
      .helpGroup(verb.group)
  );
}

const groupSummaries: Readonly<Record<string, string>> = {
  token: "create and inspect access tokens",
  certs: "create certificates for TLS",
  config: "show the settings in effect",
};

function commandOf(parent: Command, name: string): Command {
  const command = parent.createCommand(name).copyInheritedSettings(parent);
  const path = parent.parent === null ? name : `${parent.name()} ${name}`;
  const told = (text: string): string => {
    // If the command has subcommands, an extra argument is probably a misspelled subcommand.
    if (command.commands.length === 0 || !text.includes("too many arguments")) return text;
    const known = command.commands.map((inner) => inner.name()).join(", ");
    return `unknown command '${path} ${command.args[0]}'. Available commands: ${known}.`;
  };
  command.configureOutput({ outputError: (text, write) => write(usageErrorText(told(text), path)) });
  parent.addCommand(command);
  return command;
}
