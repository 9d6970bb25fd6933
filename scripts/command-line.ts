/** Flags of the commands here and in `bench/`: `--help` prints how to call them, and a wrong flag is one line and exit code 2. */
import { parseArgs } from "node:util";

type Flags<Name extends string> = Readonly<Record<Name, string | boolean>>;
type Values<Given extends Flags<string>> = {
  readonly [Name in keyof Given]: Given[Name] extends boolean ? boolean : string;
};

/**
 * @param usage The command with its flags, and what it does, as people should read it.
 * @param defaults Of every flag there is: text takes a value, `false` takes none.
 */
export function flagsOf<Given extends Flags<string>>(usage: string, defaults: Given): Values<Given> {
  const options = Object.fromEntries(
    Object.entries(defaults).map(([name, value]) => [
      name,
      { type: typeof value === "string" ? ("string" as const) : ("boolean" as const), default: value },
    ]),
  );
  try {
    const { values } = parseArgs({ options: { ...options, help: { type: "boolean", default: false } } });
    if (values["help"] === true) {
      console.log(usage);
      process.exit(0);
    }
    return values as Values<Given>;
  } catch (error) {
    return refuse(error instanceof Error ? error.message.split(". ")[0]! : String(error));
  }
}

export function positive(flag: string, text: string): number {
  const value = Number(text);
  return Number.isFinite(value) && value > 0 ? value : refuse(`${flag} takes a positive number, not ${text}`);
}

export function whole(flag: string, text: string): number {
  const value = Number(text);
  if (Number.isSafeInteger(value) && value >= 1) return value;
  return refuse(`${flag} takes a whole number of at least 1, not ${text}`);
}

export function refuse(what: string): never {
  console.error(`error USAGE: ${what}. See: --help`);
  process.exit(2);
}
