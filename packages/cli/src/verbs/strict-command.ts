import { Command, type ParseOptionsResult } from "commander";

/**
 * A command whose options take no next word that begins with `--`. Commander would take it, so an empty variable in
 * `--once $day --quiet` would give every run the key `--quiet`.
 */
export class StrictCommand extends Command {
  override createCommand(name?: string): Command {
    return new StrictCommand(name);
  }

  override parseOptions(words: string[]): ParseOptionsResult {
    for (let at = 0; at < words.length && words[at] !== "--"; at += 1) {
      const word = words[at];
      const option = this.options.find(({ long, short }) => word === long || word === short);
      if (!option?.required) continue;
      at += 1;
      // The message leaves out the rest of that word, which may be a secret value.
      const next = /^--[\w-]*/.exec(words[at] ?? "")?.[0];
      if (next !== undefined)
        this.error(
          `${word} needs a value, but is followed by ${next}. If the value begins with --, write ${option.long}=VALUE`,
          { code: "commander.optionMissingArgument" },
        );
    }
    return super.parseOptions(words);
  }
}
