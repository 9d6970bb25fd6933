/** Builds the command-line parser from the tables of subcommands, and adds the hooks that they share. */

import { fileURLToPath } from "node:url";
import { type Command, Help, type Option } from "commander";
import { clusterVerbs } from "./verbs/cluster-verbs.js";
import { jobVerbs } from "./verbs/job-verbs.js";
import { joiningVerbs } from "./verbs/joining-verbs.js";
import { runningVerbs } from "./verbs/running-verbs.js";
import { securityVerbs } from "./verbs/security-verbs.js";
import { settingVerbs } from "./verbs/setting-verbs.js";
import { StrictCommand } from "./verbs/strict-command.js";
import { addVerb, usageErrorText, type Verb } from "./verbs/verb.js";
import { version } from "./version.js";

const allVerbs: readonly Verb[] = [
  ...runningVerbs,
  ...jobVerbs,
  ...clusterVerbs,
  ...joiningVerbs,
  ...securityVerbs,
  ...settingVerbs,
];

/** The help begins with these, in the order in which a newcomer needs them. */
const firstNames: readonly string[] = ["head", "init", "dev", "run", "submit"];

export const verbs: readonly Verb[] = [
  ...firstNames.map((first) => ({ ...allVerbs.find(({ name }) => name === first)!, group: "Start here:" })),
  ...allVerbs.filter(({ name }) => !firstNames.includes(name)),
];

/** The path is relative to the bundle, which a checkout and an installed package have at the same place. */
function manualFolder(): string {
  return fileURLToPath(new URL("../../../../docs", import.meta.url));
}

/** Returns an option's help text, omitting a default of false or an empty list. */
function descriptionOf(option: Option): string {
  return new Help().optionDescription(option).replace(/ \(default: (false|none)\)$/, "");
}

/**
 * Fills in the address and credentials of the user's login for a command that contacts a cluster. A worker
 * uses its own credentials instead.
 */
async function applyLogin(command: Command): Promise<void> {
  const isWorker = command.name() === "worker" && command.getOptionValue("drain") === undefined;
  if (
    isWorker ||
    !command.options.some(({ long }) => long === "--tls-ca") ||
    !command.options.some(({ long }) => long === "--coordinators")
  )
    return;
  const { loginOptions } = await import("./joining/current-login.js");
  for (const [name, value] of Object.entries(await loginOptions(command.opts())))
    command.setOptionValueWithSource(name, value, "config");
}

/** @param first the first word of the command line. For `run`, whose start-up matters most, the other subcommands are left out. */
export function createProgram(first?: string): Command {
  const program = new StrictCommand("fanfold")
    .description("MapReduce for TypeScript, on every core of this machine or on a cluster.")
    .version(version)
    .addHelpText("after", () => `\nThe manual is in ${manualFolder()}. Begin with tutorial.md.`)
    // Options after `cluster up` belong to `up`, even if `cluster` has options with the same names.
    .enablePositionalOptions()
    .configureHelp({ optionDescription: descriptionOf })
    .configureOutput({ outputError: (text, write) => write(usageErrorText(text, "")) })
    .exitOverride();
  for (const verb of verbs) if (first !== "run" || verb.name === first) addVerb(program, verb);
  // For every subcommand, options that are not on the command line may come from the environment or a file.
  program.hook("preAction", async (_program, command) => {
    const { applySettings } = await import("./settings/apply-settings.js");
    await applySettings(command);
    await applyLogin(command);
    // Setting the variable makes the endpoint apply to all S3 access, in this process and in its children.
    const { s3Endpoint } = command.opts<{ readonly s3Endpoint?: string }>();
    if (s3Endpoint !== undefined) process.env["AWS_ENDPOINT_URL_S3"] = s3Endpoint;
  });
  return program;
}
