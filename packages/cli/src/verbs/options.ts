/** Options that several subcommands take. */
import { checkedCodes, jobOptions, outputModes, type Resources, settingName } from "@fanfold/job";
import { InvalidArgumentError, Option } from "commander";
import {
  collectFiles,
  collectNames,
  collectParam,
  collectResources,
  collectUrls,
  collectWord,
  parseBytes,
  parseDuration,
  parseWhole,
} from "../option-values.js";
import { settable } from "../settings/settable.js";

/** An option with a value; `parse` turns its text into the value. */
export function option(flags: string, description: string, parse?: (text: string) => unknown): Option {
  const made = new Option(flags, description);
  return parse === undefined ? made : made.argParser((text: string) => parse(text));
}

export function resourceOption(name: string, description: string, perLabel: number): Option {
  return new Option(`${name} <resource>`, description).argParser((text, before: Resources | undefined) =>
    collectResources(text, before, perLabel),
  );
}

/** Creates a boolean option that defaults to false. */
export function flag(flags: string, description: string): Option {
  return new Option(flags, description).default(false);
}

export const json: Option = flag("--json", "print JSON");

export const tokenFile: Option = settable(
  option(
    "--token-file <file>",
    "file with the cluster's token (default: FANFOLD_TOKEN, or this machine's token)",
  ),
  { isPath: true },
);

/** The options for TLS. */
export const tlsOptions: readonly Option[] = [
  settable(option("--tls-ca <file>", "the cluster's certificate authority (PEM)"), {
    isPath: true,
  }),
  settable(option("--tls-cert <file>", "this process's certificate (PEM), from fanfold certs create"), {
    isPath: true,
  }),
  settable(option("--tls-key <file>", "private key of the certificate (PEM)"), { isPath: true }),
];

export const hostName: Option = new Option(
  "--host-name <name>",
  "host name that others use to reach this process; may be repeated",
)
  .argParser(collectWord)
  .default([], "none");

/** The options of daemons that accept connections. */
export const listenerOptions: readonly Option[] = [
  hostName,
  settable(flag("--insecure", "allow other machines to connect without a token or TLS")),
];

/** The options that select a cluster and authenticate to it. */
export const clusterOptions: readonly Option[] = [
  settable(
    option(
      "--coordinators <urls>",
      "coordinators, separated by commas (default: from cluster up or login, otherwise ws://127.0.0.1:7101)",
      collectUrls,
    ),
  ),
  tokenFile,
  ...tlsOptions,
];

export const set: Option = new Option("--set <name=value>", "a parameter of the job; may be repeated")
  .argParser(collectParam)
  .default({}, "none");

/** Excludes packages from a job's bundle. */
export const external: Option = settable(
  new Option(
    "--external <package>",
    "load this package from node_modules instead of bundling it; may be repeated",
  ).argParser(collectNames),
);

export const fileOption = (): Option =>
  new Option("--file <path>", "send a file or a folder that the job's code reads; may be repeated").argParser(
    collectWord,
  );

export const files: Option = settable(fileOption(), { isPath: true, list: "files" });

export const secretOption = (): Option =>
  new Option("--secret <name>", "give an environment variable to this job only; may be repeated").argParser(
    collectWord,
  );

const folder: Option = new Option(
  "--folder <output=dir>",
  "separate folder for a named output; may be repeated",
)
  .argParser(collectParam)
  .default({}, "none");

export const input: Option = new Option(
  "--input <name=files>",
  "files, folders or globs of one input of a pipeline; may be repeated",
)
  .argParser(collectFiles)
  .default({}, "none");

const parsers: Readonly<Record<string, (text: string, least?: number) => number>> = {
  n: parseWhole,
  bytes: parseBytes,
  time: parseDuration,
};

/** The flag has the singular, and the setting the plural. */
function codesOption(name: string, help: string): Option {
  const own = new Option("--ignore-warning <code>", help).argParser(
    (text, before: readonly string[] = []) => {
      try {
        return checkedCodes([...before, ...text.split(",").filter((code) => code !== "")]);
      } catch (error) {
        throw new InvalidArgumentError((error as Error).message);
      }
    },
  );
  return Object.assign(own, { attributeName: () => name });
}

/** The options of the job itself, as flags and as settings. */
export const howToRun: readonly Option[] = Object.entries(jobOptions).flatMap(
  ([name, { kind, least, help, offHelp }]) => {
    const flag = settingName(name).replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
    if (kind === "dir") return settable(option(`--${flag} <dir>`, help), { isPath: true });
    if (kind === "resources") return settable(resourceOption(`--${flag}`, help, 1));
    if (kind === "codes") return settable(codesOption(name, help));
    const parse = parsers[kind];
    if (offHelp !== undefined)
      return [settable(new Option(`--${flag}`, help)), new Option(`--no-${flag}`, offHelp)];
    if (parse === undefined) return settable(new Option(`--no-${flag}`, help));
    return settable(option(`--${flag} <${kind}>`, help, (text) => parse(text, least)));
  },
);

/** The job options that `resume` accepts. The others would change the job's splits or partitions. */
export const resumeFlags: readonly Option[] = howToRun.filter(
  (each) => !["reducers", "splitSize", "incremental"].includes(each.attributeName()),
);

export const cacheDir: Option = howToRun.find((each) => each.attributeName() === "cacheDir")!;

export const workers: Option = settable(
  option("--workers <n>", "worker processes (default: one per core, if memory allows)", parseWhole),
);
export const tempDir: Option = settable(
  option("--temp-dir <dir>", "folder for temporary files (default: the system's)"),
  { isPath: true },
);

/** The option that sets the S3 endpoint, for commands that read or write data themselves. */
export const s3Endpoint: Option = settable(
  option("--s3-endpoint <url>", "endpoint for s3:// paths (default: AWS_ENDPOINT_URL_S3, or AWS)"),
);

export const reload: Option = new Option(
  "--reload <glob>",
  "with newFiles(): read these files again, although they are loaded; may be repeated",
).argParser((glob: string, earlier: readonly string[] = []) => [...earlier, glob]);

/** The options that `run` and `submit` share. */
export const runOptions: readonly Option[] = [
  input,
  ...howToRun,
  folder,
  set,
  external,
  files,
  settable(secretOption(), { list: "secrets" }),
  flag("--force", "replace an existing output folder, once the job has succeeded"),
  option("--mode <mode>", "update an existing output instead of replacing it").choices(outputModes),
  reload,
  flag("--json", "print the result as JSON"),
  settable(flag("--quiet", "show no progress")),
];

export const submitArguments = [
  ["<job>", "job file, TypeScript or JavaScript"],
  [
    "[input...]",
    "files, folders or globs, also on s3://, az://, gs:// or hdfs://; up to 8 MiB are sent to workers that cannot access them",
  ],
] as const;

export const jobArguments = [
  ["<job>", "job file, TypeScript or JavaScript"],
  ["[input...]", "files, folders or globs, also on s3://, az://, gs:// or hdfs://, or - for standard input"],
] as const;

/** The options that say which rows a run is for. `dev` has a `--once` of its own. */
export const runIdentity: readonly Option[] = [
  option("--once <key>", "each output takes the rows of this job and key only once"),
  new Option(
    "--partition <column=value>",
    "with replace-partitions: replace exactly this; may be repeated",
  ).argParser((text: string, earlier: readonly string[] = []) => [...earlier, text]),
  new Option(
    "--max-deleted <share>",
    "with replace-partitions: the share of its rows that a partition may lose (default: 0.5)",
  ).argParser((text: string) => (text.trim() === "" ? Number.NaN : Number(text))),
  new Option("--recover <answer>", "answer a refusal that names this option; may be repeated").argParser(
    (text: string, earlier: readonly string[] = []) => [...earlier, text],
  ),
];
