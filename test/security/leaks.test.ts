/** Runs a job with a secret, a signed URL and a password, and searches all that it leaves or serves. */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { chmodSync, lstatSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { httpRoutes } from "../../packages/monitor/src/http/routes.js";
import { FanfoldProcess, fanfold, outputLines, tempFolder, token } from "../harness/fanfold-process.js";
import { filesBelow } from "../harness/files-below.js";
import { unpacked } from "../harness/unpacked.js";
import { hasPostgres, PostgresServer, password, psql } from "../postgres/postgres-server.js";

const [secret, signature] = [randomBytes(12).toString("hex"), randomBytes(12).toString("hex")];
const credentials = { secret, signature, password };

/** It skips a record, warns of a column, logs, shuffles, caches a call, and fails for the id 13. */
const job = (service: string): string => `import { csv, definePipeline } from "fanfold";
  import { postgres } from "fanfold/postgres";
  export default definePipeline({
    name: "leaky",
    inputs: { sales: csv({ fields: { id: "int32", absent: "string?" } }), shops: postgres({ table: "shops", fields: { id: "int32" } }) },
    plan: ({ sales, shops }) => ({
      rows: sales
        .withPath()
        .map(([from, { id }]) => {
          const told = "read " + from + " with " + process.env.API_KEY;
          console.log(told);
          if (id === 13) throw new Error(told);
          return { id };
        })
        .orderBy("id")
        .mapAsync("call", async (row) => {
          await fetch("${service}/working");
          return row;
        }, { cache: { version: "1" } }),
      shops,
    }),
  });`;

describe.skipIf(!hasPostgres)("a job with credentials", () => {
  let database: PostgresServer;
  let umask: number;
  let dir: string;
  let service: string;
  /** What commands, daemons, the HTTP API and notifications have shown, by its origin. */
  let shown: Map<string, string>;
  /** The files that others could read, while a job was running or afterwards. */
  let open: Set<string>;

  beforeAll(async () => {
    database = await PostgresServer.start({ fsync: "off" });
    psql(database.url, "create table shops as select 1 as id");
    umask = process.umask(0o022);
  });
  afterAll(async () => {
    process.umask(umask);
    await database.remove();
  });

  beforeEach(async () => {
    [dir, shown, open] = [tempFolder(), new Map(), new Set()];
    const server = createServer(async (request, response) => {
      const [path = "", query] = request.url!.split("?");
      const body = { "/good.csv": "id\n2\nx\n1\n", "/unlucky.csv": "id\n13\n" }[path];
      if (path === "/working") noteOpenFiles();
      else if (path === "/notify") shown.set(`notification ${shown.size}`, await text(request));
      else if (query !== `sig=${signature}` || path === "/denied.csv") response.statusCode = 403;
      else if (body === undefined) response.statusCode = 404;
      response.end(response.statusCode === 200 ? body : undefined);
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => void server.close().closeAllConnections());
    service = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    chmodSync(dir, 0o755);
    for (const name of ["tmp", "home"]) mkdirSync(join(dir, name));
    mkdirSync(join(dir, "out"), { mode: 0o700 });
    writeFileSync(join(dir, "job.mjs"), job(service), { mode: 0o600 });
  });

  const signed = (name: string): string => `${service}/${name}.csv?sig=${signature}`;
  const modeOf = (name: string): number => lstatSync(join(dir, name), { throwIfNoEntry: false })?.mode ?? 0;
  const canEnter = (name: string): boolean =>
    name === "." || ((modeOf(name) & 0o011) !== 0 && canEnter(dirname(name)));
  const place = () => ({
    cwd: dir,
    env: { TMPDIR: join(dir, "tmp"), HOME: join(dir, "home"), API_KEY: secret, DATABASE_URL: database.url },
  });

  /** Returns the name and the contents of each file that is not empty. */
  function files(): [string, Buffer[]][] {
    return filesBelow(dir).flatMap((name): [string, Buffer[]][] => {
      try {
        if (!lstatSync(join(dir, name)).isFile()) return [];
        const bytes = readFileSync(join(dir, name));
        return bytes.length === 0 ? [] : [[name, unpacked(bytes)]];
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code === "ENOENT") return [];
        throw error;
      }
    });
  }

  function noteOpenFiles(): void {
    for (const [name] of files()) if ((modeOf(name) & 0o044) !== 0 && canEnter(dirname(name))) open.add(name);
  }

  /** Returns each credential that was shown or is in a file, with its place. */
  function leaks(): string[] {
    const places: [string, readonly (string | Buffer)[]][] = [
      ...files(),
      ...[...shown].map(([origin, content]): [string, string[]] => [origin, [content]]),
    ];
    return places.flatMap(([name, contents]) =>
      Object.entries(credentials)
        .filter(([, value]) => contents.some((content) => content.includes(value)))
        .map(([kind]) => `${kind} in ${name}`),
    );
  }

  async function ask(line: string, exitCode = 0): Promise<string> {
    const done = await fanfold(line.split(" "), place());
    shown.set(line.replaceAll(signature, ""), done.stdout + done.stderr);
    expect(done.exitCode === 0, `${line}: ${done.stderr}`).toBe(exitCode === 0);
    return exitCode === 0 ? done.stdout : done.stderr;
  }

  const runOf = (name: string): string =>
    `job.mjs --input sales=${signed(name)} --out out --force --secret API_KEY --max-attempts 1` +
    (name === "good" ? " --skip-bad-records 1" : "");

  it("leaves none on this machine, and no file that others can read", async () => {
    await ask(`run ${runOf("good")} --workers 1 --incremental --json`);
    expect(outputLines(join(dir, "out/rows"))).toEqual(['{"id":1}', '{"id":2}']);
    expect(await ask(`run ${runOf("unlucky")} --workers 1`, 1)).toContain("unlucky.csv?… with ***");
    expect(await ask(`run ${runOf("denied")} --inline --json`, 1)).toContain("denied.csv");
    expect(await ask(`head ${signed("gone")}`, 1)).toContain("gone.csv");
    await ask(`explain job.mjs --input sales=${signed("good")} --json`);
    noteOpenFiles();
    expect({ leaks: leaks(), open: [...open] }).toEqual({ leaks: [], open: [] });
  });

  async function askApi(url: string, names: { job: string; worker: string }): Promise<void> {
    const values: Record<string, string> = { ...names, replica: "a", stage: "0", schedule: "leaky" };
    for (const { method, path, name } of httpRoutes) {
      if (method !== "GET") continue;
      const own = path.replace(/:(\w+)/g, (_, key: string) => values[key]!);
      const answer = await fetch(url + own, { headers: { authorization: `Bearer ${token}` } });
      let body = "";
      for await (const chunk of answer.body ?? []) {
        body += Buffer.from(chunk);
        // The stream never ends, and begins with the jobs.
        if (name === "stream" && body.includes(names.job) && body.endsWith("\n\n")) break;
      }
      // A job that fails while its input is listed has no stages.
      if (!own.includes("/stages/")) expect(answer.status, `${own}: ${body}`).toBe(200);
      shown.set(`GET ${own}`, body);
    }
  }

  it("leaves and serves none on a cluster, whose own log alone has the URL that its tasks need", async () => {
    const start = (line: string) => new FanfoldProcess(line.split(" "), place());
    const notify = `--notify-url ${service.replace("//", `//ops:${password}@`)}/notify?key=${secret}`;
    const coordinator = start(`coordinator --id a --listen 127.0.0.1:0 --data-dir a ${notify}`);
    const [, url = ""] = await coordinator.printed(/"url":"(ws:[^"]+)"/);
    const at = `--coordinators ${url}`;
    const worker = start(`worker --name w --slots 1 --data-dir w --pass-env DATABASE_URL ${at}`);
    await worker.printed(/worker is up/);

    await ask(`submit ${runOf("good")} ${at}`);
    await ask(`submit ${runOf("denied")} ${at}`, 1);
    await ask(`submit ${runOf("unlucky")} --cron @yearly ${at}`);
    const failed = (await ask(`schedules run leaky ${at}`)).trim();
    await ask(`wait ${failed} ${at}`, 1);
    const notices = (): string => [...shown].filter(([name]) => name.startsWith("notification")).join();
    await expect.poll(notices, { timeout: 60_000 }).toContain("unlucky.csv with ***");

    const [{ workerId }] = JSON.parse(await ask(`cluster --json ${at}`)).workers;
    const jobs: { id: string }[] = JSON.parse(await ask(`jobs --json ${at}`));
    expect(jobs).toHaveLength(3);
    for (const { id } of jobs) await askApi(url.replace("ws", "http"), { job: id, worker: workerId });
    expect(shown.get(`GET /v1/jobs/${failed}`)).toContain("unlucky.csv");
    expect(await ask(`logs ${failed} ${at}`)).toContain("unlucky.csv?… with ***");
    for (const line of ["events --json", "schedules leaky --json", "schedules leaky"])
      await ask(`${line} ${at}`);
    await ask(`report ${failed} --out out/report.html ${at}`);
    await ask(`snapshot --out out/snapshot ${at}`);
    await ask(`cluster backup --out backup ${at}`);
    noteOpenFiles();

    for (const [name, daemon] of Object.entries({ worker, coordinator })) {
      daemon.child.kill("SIGTERM");
      shown.set(name, Object.values(await daemon.finished).join());
    }
    expect(files().map(([name]) => name)).toContain("a/history");
    const needed = /^signature in (?:backup$|a\/replica\/)/;
    expect(leaks().filter((leak) => needed.test(leak))).not.toEqual([]);
    expect({ leaks: leaks().filter((leak) => !needed.test(leak)), open: [...open] }).toEqual({
      leaks: [],
      open: [],
    });
  });
});
