/** A run uses the variables of stores that are set when it starts. All services are mocks on loopback. */
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { csv, from, LocalCluster, runJob } from "fanfold";
import { afterAll, afterEach, expect, onTestFinished, test, vi } from "vitest";
import { SimulatedS3 } from "../../../scripts/s3/simulated-s3.js";

const dir = mkdtempSync(join(tmpdir(), "fanfold-variables-"));
afterAll(() => rmSync(dir, { recursive: true }));
afterEach(() => vi.unstubAllEnvs());

function use(variables: Readonly<Record<string, string>>): void {
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
}

/** Each store has the same input path, with its own town. */
async function storeOf(town: string): Promise<SimulatedS3> {
  const s3 = await SimulatedS3.start();
  onTestFinished(() => s3.close());
  s3.put("lake/in.csv", `town,guests\n${town},1\n`);
  return s3;
}

function townsIn(s3: SimulatedS3, out: string): string[] {
  expect(s3.get(`lake/${out}/_SUCCESS`)).toBeDefined();
  const parts = s3.paths(`lake/${out}/`).filter((path) => path.includes("/part-"));
  return parts.flatMap((path) => String(s3.get(path)).match(/Ulm|Graz/g) ?? []);
}

test("after a change of the endpoint, save() reads and writes the new store, and leaves the old one alone", async () => {
  const [old, next] = [await storeOf("Ulm"), await storeOf("Graz")];
  use(old.variables);
  await from("s3://lake/in.csv").save("s3://lake/first", csv());
  old.takeLog();
  use(next.variables);
  await from("s3://lake/in.csv").save("s3://lake/second", csv());
  expect([townsIn(old, "first"), townsIn(next, "second"), old.takeLog()]).toEqual([["Ulm"], ["Graz"], []]);
});

test("runs that overlap each stay in their store", async () => {
  const stores = [await storeOf("Ulm"), await storeOf("Graz")];
  const runs = stores.map((s3) => {
    use(s3.variables);
    return from("s3://lake/in.csv").save("s3://lake/out", csv());
  });
  await Promise.all(runs);
  expect(stores.map((s3) => townsIn(s3, "out"))).toEqual([["Ulm"], ["Graz"]]);
});

test.each([{ isInline: true }, { reuseProcesses: true }])(
  "so do the jobs of one local cluster with %j",
  async (options) => {
    const job = join(dir, "copy.mjs");
    writeFileSync(
      job,
      `import { defineJob, textLines } from "fanfold";
      export default defineJob({ name: "copy", input: textLines(), map: (line, emit) => emit(line, 1) });`,
    );
    const [stores, unused] = [[await storeOf("Ulm"), await storeOf("Graz")], await storeOf("Bonn")];
    use(unused.variables);
    const cluster = await LocalCluster.start({ workers: 1, ...options });
    onTestFinished(() => cluster.close().then(() => cluster.removeFiles()));
    const runs = stores.map(async (s3, n) => {
      use(s3.variables);
      const run = await runJob(job, { cluster, inputs: "s3://lake/in.csv", out: `s3://lake/out-${n}` });
      await run.result().finally(() => run.close());
    });
    use(unused.variables);
    await Promise.all(runs);
    expect(stores.map((s3, n) => townsIn(s3, `out-${n}`))).toEqual([["Ulm"], ["Graz"]]);
    expect(unused.takeLog()).toEqual([]);
  },
);

/** Returns a service without files, and the credentials and addresses that it has seen. */
async function emptyService(): Promise<{ readonly host: string; readonly seen: string[] }> {
  const seen: string[] = [];
  const server = createServer(({ url, headers }: IncomingMessage, response) => {
    seen.push(JSON.stringify([url, headers]));
    response.writeHead(404, { "x-ms-error-code": "BlobNotFound" }).end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close().closeAllConnections());
  return { host: `127.0.0.1:${(server.address() as AddressInfo).port}`, seen };
}

type Setting = (host: string, who: string) => [path: string, variables: Record<string, string>];
const settings: Readonly<Record<string, Setting>> = {
  "a session token of S3": (host, who) => [
    "s3://lake/a.csv",
    {
      AWS_ENDPOINT_URL: `http://${host}`,
      AWS_ACCESS_KEY_ID: "a",
      AWS_SECRET_ACCESS_KEY: "b",
      AWS_SESSION_TOKEN: who,
    },
  ],
  "a profile of S3": (host, who) => {
    const profile = `[${who}]\naws_access_key_id=${who}\naws_secret_access_key=b\nendpoint_url=http://${host}\n`;
    writeFileSync(join(dir, who), profile);
    return ["s3://lake/a.csv", { AWS_PROFILE: who, AWS_SHARED_CREDENTIALS_FILE: join(dir, who) }];
  },
  Azure: (host, who) => [
    "az://lake/a.csv",
    { AZURE_STORAGE_CONNECTION_STRING: `BlobEndpoint=http://${host};SharedAccessSignature=sig=${who}` },
  ],
  "Google Cloud": (host, who) => [
    "gs://lake/a.csv",
    { STORAGE_EMULATOR_HOST: host, GOOGLE_OAUTH_ACCESS_TOKEN: who },
  ],
  HDFS: (host, who) => [`webhdfs://${host}/a.csv`, { HADOOP_USER_NAME: who }],
  "the headers of a URL": (host, who) => [
    `http://${host}/a.csv`,
    { HTTP_INPUT_HEADERS: `http://${host} Authorization: Bearer ${who}` },
  ],
  "the proxy of a URL": (host, who) => [
    `http://127.0.0.1:1/${who}.csv`,
    { http_proxy: `http://${host}`, no_proxy: "", NO_PROXY: "" },
  ],
};

test.each(Object.entries(settings))(
  "each of two runs has its own address and identity: %s",
  async (_, setting) => {
    const users = ["alice", "bertram"];
    const services = [await emptyService(), await emptyService()];
    const runs = services.map(({ host }, n) => {
      const [path, variables] = setting(host, users[n]!);
      use(variables);
      return from(path, csv()).count();
    });
    await Promise.allSettled(runs);
    const usersSeen = services.map(
      ({ seen }) => new Set(seen.map((each) => users.find((who) => each.includes(who)))),
    );
    expect(usersSeen).toEqual(users.map((who) => new Set([who])));
  },
);
