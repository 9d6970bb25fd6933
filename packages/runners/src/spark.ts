/** Runs jobs on Spark with `spark-submit`: standalone, on YARN, on Kubernetes, or on this machine. */
import { readFileSync, realpathSync } from "node:fs";
import { dirname, join } from "node:path";
import { FanfoldError } from "@fanfold/job";
import type { Engine } from "./engine.js";
import { findProgram } from "./find-program.js";
import { supervise } from "./supervisor/supervise.js";

export interface SparkOptions {
  /** Additional arguments for `spark-submit`, such as `--master spark://host:7077`. */
  readonly args: readonly string[];
  /** The environment of `spark-submit`. Default: `process.env`. */
  readonly env?: NodeJS.ProcessEnv;
}

/** The script that `spark-submit` runs, in the job's folder. */
export const sparkProgram = "fanfold_runner.py";

export function spark({ args, env = process.env }: SparkOptions): Engine {
  const submit = (): string => {
    const found = findProgram("spark-submit", env["SPARK_HOME"], env);
    if (found !== undefined) return found;
    throw new FanfoldError("USAGE", "spark-submit was not found: set SPARK_HOME, or add it to the PATH.");
  };
  return {
    name: "Spark",
    runsLoops: true,
    takesSecrets: true,
    check: () => {
      const defaults = defaultsOf(submit(), args, env);
      if (args.some((arg) => /^(?:--remote(?:=|$)|spark\.remote=)/.test(arg)))
        throw new FanfoldError("USAGE", "Spark Connect has no RDDs, so it cannot run a job: use --master.");
      const [, mode = defaults.get("spark.submit.deployMode")] =
        /(?:--deploy-mode[ =]|spark\.submit\.deployMode=)(\w+)/.exec(args.join(" ")) ?? [];
      if (mode === "cluster")
        throw new FanfoldError(
          "USAGE",
          "With --runner, Spark's driver must run on this machine: use --deploy-mode client, or fanfold pack.",
        );
      const hasMaster = args.some((arg) => /^(?:--master(?:=|$)|spark\.master=)/.test(arg));
      if (hasMaster || defaults.has("spark.master") || env["MASTER"] !== undefined) return;
      const example = "--runner spark -- --master spark://HOST:7077";
      throw new FanfoldError(
        "USAGE",
        `No Spark master is set. Add ${example}, or --master "local[*]" for this machine.`,
      );
    },
    start(folder, { name, onLine }) {
      const isNamed =
        args.some((arg) => /^(?:--name(?:=|$)|(?:--conf=)?spark\.app\.name=)/.test(arg)) ||
        defaultsOf(submit(), args, env).has("spark.app.name");
      const named = isNamed ? args : [`--name=${name}`, ...args];
      return supervise({ commands: [[submit(), ...named, join(folder, sparkProgram), folder]] }, onLine);
    },
  };
}

/** Returns the settings that `spark-submit` takes from a file. */
function defaultsOf(
  submit: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
): ReadonlyMap<string, string> {
  const words = args.flatMap((arg) => arg.split(/(?<=^--properties-file)=/));
  const at = words.indexOf("--properties-file");
  try {
    const folder =
      env["SPARK_CONF_DIR"] ?? join(env["SPARK_HOME"] ?? dirname(dirname(realpathSync(submit))), "conf");
    const text = readFileSync(at < 0 ? join(folder, "spark-defaults.conf") : words[at + 1]!, "utf8");
    return new Map(
      [...text.matchAll(/^[ \t]*(spark\.[\w.]+)[ \t=:]+(\S+)/gm)].map(([, name, value]) => [name!, value!]),
    );
  } catch {
    // If the user named a file that is missing, Spark itself reports that.
    return new Map();
  }
}
