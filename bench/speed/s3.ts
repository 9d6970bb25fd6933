/** Measures which share of its speed on a local file a job reaches when it reads the same bytes from S3 on loopback. */
import { deepStrictEqual } from "node:assert";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { cephProblem, keys, startS3 } from "@fanfold/scripts/ceph";
import { flagsOf, whole } from "@fanfold/scripts/command-line";
import { readManifest } from "@fanfold/stores";
import aws4 from "aws4";
import { dataFile } from "./data/data-file.js";
import { runCommand } from "./run-command.js";
import { ratioOf, spreadOf } from "./statistics.js";

const flags = flagsOf("pnpm bench s3 [--megabytes 256] [--rounds 5]", { megabytes: "256", rounds: "5" });
const bytes = whole("--megabytes", flags.megabytes) * 1024 * 1024;
const rounds = whole("--rounds", flags.rounds);
const root = fileURLToPath(new URL("../../..", import.meta.url));
/** The less a job computes per byte, the more the reading counts. */
const jobsByData = [
  ["json", ["json"]],
  ["zipf", ["words", "words-kernel"]],
] as const;

if (cephProblem !== undefined) throw new Error(cephProblem);
const server = await startS3();
const dir = mkdtempSync(join(tmpdir(), "fanfold-s3-speed-"));
try {
  Object.assign(process.env, {
    AWS_ENDPOINT_URL_S3: server.url,
    AWS_REGION: "us-east-1",
    AWS_ACCESS_KEY_ID: keys.writer.accessKeyId,
    AWS_SECRET_ACCESS_KEY: keys.writer.secretAccessKey,
    AWS_SESSION_TOKEN: "",
  });
  await put("/bench", Buffer.alloc(0));
  console.log(`${flags.megabytes} MiB, medians of ${rounds} pairs of runs\n`);
  console.log("| job | local file | S3 | share of local speed (least to most) |\n|---|---|---|---|");
  for (const [kind, jobs] of jobsByData) {
    const { path } = dataFile({ kind, bytes, seed: 1, dir });
    await put(`/bench/${kind}`, readFileSync(path));
    for (const job of jobs) console.log(await compare(job, path, `s3://bench/${kind}`));
  }
} finally {
  await server.stop();
  rmSync(dir, { recursive: true, force: true });
}

async function put(path: string, body: Buffer<ArrayBuffer>): Promise<void> {
  const url = new URL(path, server.url);
  const request = { service: "s3", method: "PUT", host: url.host, path, signQuery: true };
  const answer = await fetch(new URL(aws4.sign(request, keys.writer).path!, url), { method: "PUT", body });
  if (!answer.ok) throw new Error(`cannot write ${path}: ${await answer.text()}`);
}

/** Returns a row of the table. Runs alternate, so that a change in the machine's speed affects both sides. */
async function compare(job: string, file: string, object: string): Promise<string> {
  const local: number[] = [];
  const remote: number[] = [];
  for (let round = 0; round < rounds; round += 1) {
    const [fromFile, fromObject] = [await run(job, file), await run(job, object)];
    deepStrictEqual(fromObject.digests, fromFile.digests, `${job} has another result from S3`);
    local.push(fromFile.seconds);
    remote.push(fromObject.seconds);
  }
  const times = [local, remote].map((seconds) => `${spreadOf(seconds).median.toFixed(2)} s`).join(" | ");
  const { median, min, max } = ratioOf(local, remote);
  return `| ${job} | ${times} | ${median.toFixed(2)} (${min.toFixed(2)} to ${max.toFixed(2)}) |`;
}

async function run(job: string, input: string): Promise<{ seconds: number; digests: string[] }> {
  const out = join(dir, "out");
  const args = ["run", `bench/speed/jobs/${job}.ts`, input, "--out", out, "--force", "--quiet"];
  const ended = await runCommand([process.execPath, "packages/cli/bin/fanfold.js", ...args], root);
  if (ended.exitCode !== 0) throw new Error(`${job} failed on ${input}:\n${ended.complaint}`);
  return { seconds: ended.wallSeconds, digests: readManifest(out).files.map(({ sha256 }) => sha256) };
}
