/** Inputs on a real web server. */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { parquet, textLines } from "fanfold";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { createSinkFactory } from "../../packages/formats/dist/index.js";
import { recordsOf, rowsIn, temporaryFolder } from "../../packages/formats/test/files.js";
import { resolveLocation } from "../../packages/stores/dist/index.js";
import { checkDestination, planSplits } from "../../packages/tables/dist/index.js";
import {
  FanfoldProcess,
  fanfold,
  jobs,
  outputLines,
  startCoordinator,
  tempFolder,
} from "../harness/fanfold-process.js";
import { hasNginx, type Nginx, startNginx } from "./nginx.js";

const dir = temporaryFolder();
const lines = Array.from({ length: 50_000 }, (_, n) => `line ${n}`);
const { reader } = textLines();

describe.skipIf(!hasNginx)("a URL", () => {
  let nginx: Nginx;
  const put = (name: string, content: string | Buffer): void =>
    writeFileSync(join(nginx.files, name), content);
  const linesAt = (path: string): Promise<unknown[]> =>
    rowsIn(reader, resolveLocation(nginx.url + path), { splitBytes: 200_000 });

  beforeAll(async () => {
    vi.stubEnv("no_proxy", "127.0.0.1");
    nginx = await startNginx(dir);
    put("lines.txt", lines.join("\n"));
    put("ä b.gz", gzipSync(lines.join("\n")));
    put("empty.txt", "");
    put("words.txt", "one two two\n");
    put("sales.csv", "shop,amount\na,1.5\n");
  });
  afterAll(() => nginx.stop());

  it.each([
    "/lines.txt",
    "/lines.txt?a=[1]&b=*#part",
    "/ä b.gz",
    "/%C3%A4%20b.gz",
    "/dated/lines.txt",
    "/moved/moved/lines.txt",
  ])("is read from %s", async (path) => expect((await linesAt(path)).join()).toBe(lines.join()));

  it("may be empty", async () => expect(await linesAt("/empty.txt")).toEqual([]));

  it("is downloaded once if the server sends no ranges", async () => {
    expect((await linesAt("/whole/lines.txt")).join()).toBe(lines.join());
    expect(nginx.requests().filter(({ path }) => path === "/whole/lines.txt")).toMatchObject([
      { status: 200 },
    ]);
  });

  it("is read by column if it is Parquet", async () => {
    const [sinks, { writer }] = [createSinkFactory(), parquet({ fields: { id: "int32", noise: "bytes" } })];
    await sinks.load?.([writer]);
    const sink = sinks.open(writer, join(nginx.files, "wide"));
    for (let id = 0; id < 10_000; id += 1) sink.writeValue({ id, noise: randomBytes(1000) });
    await sink.settled?.();
    const { bytes } = sink.close();
    expect(
      await rowsIn(parquet({ fields: { id: "int32" } }).reader, `${nginx.url}/wide.parquet`),
    ).toHaveLength(10_000);
    const sent = nginx
      .requests()
      .reduce((sum, request) => sum + (request.path === "/wide.parquet" ? request.bytes : 0), 0);
    expect(sent).toBeLessThan(bytes / 5);
  });

  it("is asked for again while the server is busy", async () => {
    expect(await linesAt("/busy/words.txt")).toEqual(["one two two"]);
    expect(
      nginx
        .requests()
        .filter(({ path }) => path === "/busy/words.txt")
        .map(({ status }) => status),
    ).toContain(503);
  });

  it.each(["/lines.txt", "/whole/lines.txt"])(
    "is asked for again if the connection breaks in the middle of %s",
    async (path) => {
      let cuts = 0;
      const proxy = createServer((client) => {
        const server = connect(Number(new URL(nginx.url).port), "127.0.0.1");
        client
          .on("error", () => undefined)
          .on("close", () => server.destroy())
          .pipe(server);
        server.on("data", (chunk: Buffer) => {
          if (chunk.length < 20_000 || cuts > 0) return void client.write(chunk);
          cuts += 1;
          server.destroy();
          client.end(chunk.subarray(0, 10_000));
        });
      }).listen(0, "127.0.0.1");
      onTestFinished(() => void proxy.close());
      await once(proxy, "listening");
      const read = await rowsIn(reader, `http://127.0.0.1:${(proxy.address() as AddressInfo).port}${path}`);
      expect([read.join() === lines.join(), cuts]).toEqual([true, 1]);
    },
  );

  it.each(["", "/dated"])("fails the job if %s/changing.txt changes after the listing", async (path) => {
    put("changing.txt", "one\n");
    const [split] = await planSplits({
      inputs: [`${nginx.url}${path}/changing.txt`],
      reader,
      splitBytes: undefined,
    });
    put("changing.txt", "other\n");
    await expect(recordsOf(reader, split!.ranges)).rejects.toMatchObject({ code: "INPUT_CHANGED" });
  });

  it("says what is wrong with it", async () => {
    await expect(linesAt("/absent.txt")).rejects.toMatchObject({ code: "INPUT_NOT_FOUND" });
    await expect(linesAt("/private/words.txt")).rejects.toThrow(/answered 401 .*HTTP_INPUT_HEADERS/);
    await expect(linesAt("/loop")).rejects.toThrow("redirects more than 10 times");
    await expect(rowsIn(reader, `${nginx.secureUrl}/words.txt`)).rejects.toThrow(
      "certificate is not trusted",
    );
    await expect(checkDestination(`${nginx.url}/out`, { force: false })).rejects.toThrow("read-only");
    expect(() => resolveLocation(nginx.url.replace("//", "//me:secret@"))).toThrow(/^(?!.*secret).*password/);
  });

  it("is shown by schema and head, but not through a redirect out of TLS", async () => {
    const env = { NODE_EXTRA_CA_CERTS: nginx.authority };
    expect((await fanfold(["schema", `${nginx.secureUrl}/sales.csv?v=1`], { env })).stdout).toContain(
      'amount: "number"',
    );
    expect((await fanfold(["head", `${nginx.url}/sales.csv`, "--json"])).stdout).toBe(
      '{"shop":"a","amount":1.5}\n',
    );
    expect((await fanfold(["head", `${nginx.secureUrl}/moved/sales.csv`], { env })).stderr).toContain(
      "from https: to http:",
    );
  });

  it("is read by a cluster with a token, which a redirect does not take to another origin", async () => {
    const data = tempFolder();
    const { url } = await startCoordinator(join(data, "c"));
    const env = {
      NODE_EXTRA_CA_CERTS: nginx.authority,
      HTTP_INPUT_HEADERS: `${nginx.url} Authorization: Bearer secret`,
    };
    const args = [
      "worker",
      "--coordinators",
      url,
      "--data-dir",
      join(data, "w"),
      "--slots",
      "1",
      "--pass-env",
      "HTTP_INPUT_HEADERS",
    ];
    await new FanfoldProcess(args, { env }).printed(/worker is up/);
    const [out, inputs] = [
      join(data, "out"),
      ["private", "away"].map((path) => `${nginx.url}/${path}/words.txt`),
    ];
    const { exitCode, stderr } = await fanfold([
      "submit",
      join(jobs, "word-count.ts"),
      ...inputs,
      "--out",
      out,
      "--coordinators",
      url,
    ]);
    expect(exitCode, stderr).toBe(0);
    expect(outputLines(out).sort()).toEqual(["one\t2", "two\t4"]);
    const elsewhere = nginx
      .requests()
      .filter(({ port, path }) => nginx.secureUrl.endsWith(`:${port}`) && path === "/words.txt");
    expect(new Set(elsewhere.map(({ token }) => token))).toEqual(new Set([""]));
    expect(readFileSync(join(out, "_SUCCESS"), "utf8")).not.toContain("secret");
  });
});
