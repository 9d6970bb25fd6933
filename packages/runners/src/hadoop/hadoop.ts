/** Runs jobs on Hadoop with `mapred streaming`: on YARN, or in one process if Hadoop is not configured. */

import { pathToFileURL } from "node:url";
import { FanfoldError } from "@fanfold/job";
import { isOnHdfs } from "@fanfold/stores";
import type { Engine } from "../engine.js";
import { findProgram } from "../find-program.js";
import { type EngineJob, JobFolder } from "../job-folder.js";
import { supervise } from "../supervisor/supervise.js";
import { probeCommand, streamingCommands } from "./streaming-commands.js";

export interface HadoopOptions {
  /** Additional arguments for `mapred streaming`, such as `-D mapreduce.job.queuename=etl`. */
  readonly args: readonly string[];
  /** The environment of Hadoop's commands. Default: `process.env`. */
  readonly env?: NodeJS.ProcessEnv;
}

export function hadoop({ args, env = process.env }: HadoopOptions): Engine {
  const program = (name: string): string => {
    const found = findProgram(name, env["HADOOP_HOME"], env);
    if (found !== undefined) return found;
    throw new FanfoldError(
      "USAGE",
      `The Hadoop 3 command ${name} was not found: set HADOOP_HOME, or add it to the PATH.`,
    );
  };
  return {
    name: "Hadoop",
    check: () => {
      for (const name of ["mapred", "hadoop"]) program(name);
    },
    start: (path) => {
      const folder = new JobFolder(path);
      const { jobId, options } = folder.job;
      const link = `fanfold-${jobId}`;
      const stored = `/tmp/${link}`;
      const copy = `${stored}/job`;
      const node = env["FANFOLD_NODE"] ?? "node";
      const setup = { options, stored, copy, link, node, args };
      const jobs = streamingCommands(folder, setup);
      const [mapred, cluster] = [program("mapred"), clusterOptions(args)];
      const fs = [program("hadoop"), "fs", ...cluster];
      const probing = needsProbe(folder.job)
        ? [
            [mapred, "streaming", ...probeCommand(folder, setup, `${stored}/probe`)],
            [...fs, "-text", `${stored}/probe/part-*`],
          ]
        : [];
      return supervise({
        commands: [
          [...fs, "-mkdir", "-p", stored],
          // Make the copy private, because the job's parameters may hold a password.
          [...fs, "-D", "fs.permissions.umask-mode=077", "-put", pathToFileURL(path).href, copy],
          ...probing,
          ...jobs.map((job) => [mapred, "streaming", ...job]),
        ],
        cancel: { command: [mapred, "job", ...cluster, "-kill"], idPattern: /\bjob_\d+_\d+(?=\s)/.source },
        cleanUp: [
          [...fs, "-rm", "-r", "-f", "-skipTrash", stored],
          // Remove the link to the job's files. In local mode, Hadoop creates it in the client's working
          // folder, and leaves it behind when it is stopped.
          ["rm", "-f", link],
        ],
      });
    },
  };
}

/**
 * Whether to check that the machines can access the job's paths, which costs an extra Hadoop job. Paths on
 * HDFS need no check, because the client has checked them as the same user.
 */
function needsProbe({ out, folders = [], splits }: EngineJob): boolean {
  const inputs = splits.flatMap(({ ranges }) => ranges.map(({ path }) => path));
  return ![out, ...folders.map((folder) => folder.out), ...inputs].every(isOnHdfs);
}

/** Returns the user's options that can name a cluster: every command must go to the same one. */
function clusterOptions(args: readonly string[]): readonly string[] {
  const takesValue = (arg = ""): boolean => /^--?(?:D|conf|fs|jt)$/.test(arg);
  return args.filter((arg, index) => arg.startsWith("-D") || takesValue(arg) || takesValue(args[index - 1]));
}
