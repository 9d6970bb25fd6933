/** The subcommands for settings and shell completion. */
import { flag, json } from "./options.js";
import type { Verb } from "./verb.js";

const group = "Settings and completion:";

export const settingVerbs: readonly Verb[] = [
  {
    name: "config view",
    summary: "show the settings in effect",
    group,
    options: [flag("--sources", "show where each setting comes from"), json],
    examples: ["fanfold config view --sources"],
    load: async () => (await import("../commands/config.js")).viewConfig,
  },
  {
    name: "completion",
    summary: "print a completion script for bash, zsh or fish",
    group,
    args: [["<shell>", "bash, zsh or fish"]],
    examples: ["source <(fanfold completion bash)", "fanfold completion fish | source"],
    load: async (program) => (await import("../commands/completion.js")).completion.bind(undefined, program),
  },
];
