/** `pnpm bench NAME` and `pnpm chaos NAME`: starts the program of that name, or else the command's general one. */
import { fileURLToPath } from "node:url";

/** By name: the path from `dist`, and a summary. */
type Programs = Readonly<Record<string, readonly [path: string, summary: string]>>;

const benchmarks: Programs = {
  age: ["speed/age/age", "the cost of a run after 100 to 100,000 earlier ones"],
  async: ["chaos/async-steps", "async steps against a service with a rate limit"],
  cluster: ["chaos/scale", "many workers, tasks and jobs"],
  consensus: ["speed/consensus", "throughput and latency of the replicated log"],
  curate: ["speed/curate", "the web pages example against datatrove"],
  folders: ["speed/folders", "memory for up to a million partition folders"],
  jobs: ["speed/small-jobs", "tiny jobs on a running LocalCluster"],
  library: ["speed/library", "large files and streams in the calling process"],
  live: ["speed/live-tables", "writes to a PostgreSQL table that is in use"],
  rehearsal: ["speed/rehearsal", "the control of sorts of 1 and 100 TB; no data moves"],
  s3: ["speed/s3", "S3 against a local disk"],
  scheduler: ["speed/scheduler", "the leader's logic with simulated workers"],
};

const faultRuns: Programs = {
  failover: ["chaos/failover", "the pause after the leader goes silent"],
  faults: ["speed/faults", "what killed and slow workers cost a sort"],
  fuzz: ["../../scripts/dist/fuzz", "random input for decoders, readers and jobs"],
  leaders: ["chaos/leaders", "the leader is killed again and again"],
  sim: ["../../scripts/dist/sim", "many seeds of the Paxos simulation"],
  soak: ["chaos/soak", "leaks of a cluster that runs many jobs"],
  spot: ["chaos/spot", "workers are replaced during a job"],
};

const [command, ...words] = process.argv.slice(2);
const [programs, general] = command === "chaos" ? [faultRuns, "chaos/main"] : [benchmarks, "speed/main"];
const named = Object.hasOwn(programs, words[0] ?? "") ? programs[words.shift()!] : undefined;
if (named === undefined && (words.includes("--help") || words.includes("-h"))) {
  const lines = Object.entries(programs).map(([name, [, summary]]) => `  ${name.padEnd(18)}${summary}\n`);
  console.log(`pnpm ${command} NAME [--help]: each of these has its own options\n\n${lines.join("")}`);
}
const program = new URL(`${named?.[0] ?? general}.js`, import.meta.url);
// Some programs start themselves again with these arguments.
process.argv.splice(1, Number.POSITIVE_INFINITY, fileURLToPath(program), ...words);
await import(program.href);
