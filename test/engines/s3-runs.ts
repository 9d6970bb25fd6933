/** Checks jobs on an engine whose input and output are on a real S3 service. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished } from "vitest";
import { useS3Access } from "../../packages/stores/src/index.js";
import { askS3 } from "../../packages/stores/src/services/s3-requests.js";
import { S3Store } from "../../packages/stores/src/services/s3-store.js";
import { keys } from "../../packages/stores/test/s3-server.js";
import { type FanfoldProcess, tempFolder } from "../harness/fanfold-process.js";
import { startS3 } from "../harness/s3-service.js";
import type { TestJob } from "./engine-jobs.js";
import { type EngineCommand, JobPlace, ownWorkers, resultOf } from "./engine-runs.js";

const bucket = "jobs";
const store = new S3Store(bucket);
const { accessKeyId, secretAccessKey } = keys.writer;
const clientEnv = {
  AWS_ACCESS_KEY_ID: accessKeyId,
  AWS_SECRET_ACCESS_KEY: secretAccessKey,
  AWS_EC2_METADATA_DISABLED: "true",
  HOME: "/nowhere",
};

export class S3Runs {
  readonly url: string;
  /** The variable that gives tasks their credentials, as `NAME=value`. They get the endpoint from the command. */
  readonly taskVariable: string;
  #runs = 0;

  /** The service ends with the test. */
  static async start(): Promise<S3Runs> {
    const server = await startS3();
    onTestFinished(() => server.stop());
    useS3Access({ endpoint: server.url, region: "us-east-1", ...keys.writer });
    await askS3(bucket, { method: "PUT" });
    return new S3Runs(server.url);
  }

  /** @param url a service that this process uses already, and that has the bucket `jobs` */
  constructor(url: string) {
    this.url = url;
    const file = join(tempFolder(), "credentials");
    // A task that ignored the command's endpoint would fail on this one, and not ask AWS.
    const profile = [
      `aws_access_key_id=${accessKeyId}`,
      `aws_secret_access_key=${secretAccessKey}`,
      "endpoint_url=none",
    ];
    writeFileSync(file, ["[default]", ...profile].join("\n"));
    this.taskVariable = `AWS_SHARED_CREDENTIALS_FILE=${file}`;
  }

  /** Starts a job whose output is below `prefix`. */
  async run(
    job: TestJob,
    engine: EngineCommand,
  ): Promise<{ readonly run: FanfoldProcess; readonly prefix: string }> {
    this.#runs += 1;
    const [input, prefix] = [`in-${this.#runs}/`, `out-${this.#runs}/`];
    for (const [name, text] of Object.entries(job.inputs)) await store.write(input + name, Buffer.from(text));
    const paths = [`s3://${bucket}/${input}`, "--out", `s3://${bucket}/${prefix}`, "--s3-endpoint", this.url];
    const env = { ...engine.env, ...clientEnv };
    return { run: new JobPlace(job).start([...paths, "--reducers", "2"], { ...engine, env }), prefix };
  }

  async expectSame(job: TestJob, engine: EngineCommand): Promise<void> {
    const outputOf = async (command: EngineCommand): Promise<Record<string, string>> => {
      const { run, prefix } = await this.run(job, command);
      await resultOf(run);
      const { _SUCCESS, ...files } = await this.objectsBelow(prefix);
      expect(_SUCCESS).toContain("part-00001");
      return files;
    };
    expect(await outputOf(engine)).toEqual(await outputOf(ownWorkers));
  }

  /** Includes hidden objects, and expects that no upload is left open. */
  async objectsBelow(prefix: string): Promise<Record<string, string>> {
    const { body } = await askS3(bucket, { method: "GET", query: { uploads: "" } });
    expect(body.toString()).not.toContain("<Upload>");
    const objects: Record<string, string> = {};
    for await (const page of store.list(prefix))
      for (const { key, bytes: end, version } of page)
        objects[key.slice(prefix.length)] =
          end === 0 ? "" : String(await store.read(key, { start: 0, end, version }));
    return objects;
  }
}
