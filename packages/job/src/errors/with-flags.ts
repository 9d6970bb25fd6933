/** Words the advice of a message for its reader: a command has flags, and a script has options. */
import { isInScript } from "../job-warnings.js";

const inScripts: Readonly<Record<string, string>> = {
  "--cache-dir": "cacheDir",
  "--force": "force: true",
  "--ignore-warning": "ignoreWarnings",
  "--max-deleted": "maxDeleted",
  "--max-deleted 1": "maxDeleted: 1",
  "--memory": "memoryBytes",
  "--mode": "mode",
  "--mode append": 'mode: "append"',
  "--mode replace-partitions": 'mode: "replace-partitions"',
  "--once": "once",
  "--out": "output",
  "--partition": "partition",
  "--reload": "reload",
  "--s3-endpoint": "AWS_ENDPOINT_URL_S3",
  "--skip-bad-records": "skipBadRecords",
};
const flags =
  /(--mode (?:append|replace-partitions)|--max-deleted 1|--[a-z][\w-]*)(?: \(in a program, [^)]*\))?/g;

/** A template tag that replaces flags by options in a script. It leaves the inserted values alone, which may be the user's text. */
export function withFlags(texts: TemplateStringsArray, ...values: readonly unknown[]): string {
  const worded = (text: string): string =>
    text.replace(flags, (whole, flag: string) => inScripts[flag] ?? whole);
  return String.raw({ raw: isInScript() ? texts.map(worded) : texts }, ...values);
}

/** Returns the option that gives this answer to a refusal. */
export function recoverWith(answer: string): string {
  return isInScript() ? `recover: "${answer}"` : `--recover ${answer}`;
}
