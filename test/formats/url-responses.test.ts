/** Responses that a well configured web server does not give. `fetch` says what they hold. */
import { once } from "node:events";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer, type OutgoingHttpHeaders } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { brotliCompressSync, deflateRawSync, deflateSync, gzipSync } from "node:zlib";
import { textLines } from "fanfold";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { rowsIn } from "../../packages/formats/test/files.js";
import { createRecordSource, planSplits } from "../../packages/tables/dist/index.js";
import { fanfold, tempFolder } from "../harness/fanfold-process.js";

interface Reply {
  readonly body?: Buffer | string;
  /** With a status, ranges are ignored. */
  readonly status?: number;
  readonly headers?: OutgoingHttpHeaders;
}

const replies = new Map<string, Reply>();
const server = createServer(({ url = "", headers: { range } }, response) => {
  const { body = "", status, headers } = replies.get(decodeURI(url.split("?")[0]!)) ?? { status: 404 };
  const bytes = Buffer.from(body);
  if (status !== undefined || range === undefined)
    return void response.writeHead(status ?? 200, headers).end(bytes);
  const [start = 0, last = 0] = range.match(/\d+/g)!.map(Number);
  const part = bytes.subarray(start, last + 1);
  const stated = `bytes ${start}-${start + part.length - 1}/${bytes.length}`;
  response.writeHead(206, { etag: '"1"', ...headers, "content-range": stated }).end(part);
});

function serve(reply: Reply, path = `/${replies.size}.txt`): string {
  replies.set(path, reply);
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`;
}

beforeAll(async () => {
  vi.stubEnv("no_proxy", "127.0.0.1");
  await once(server.listen(0, "127.0.0.1"), "listening");
});
afterAll(() => void server.close().closeAllConnections());

const { reader } = textLines();
const text = Array.from({ length: 9000 }, (_, n) => `Zeile ${n * n}`).join("\n");

describe("a URL", () => {
  it("has another version if it redirects to another file with the same ETag, but not for another signature", async () => {
    const [monday, tuesday] = ["mon", "tue"].map((body) => serve({ body }));
    const versionVia = async (location: string) => {
      const url = serve({ status: 302, headers: { location } }, "/newest.txt");
      expect(await rowsIn(reader, url)).toEqual([await (await fetch(url)).text()]);
      const [split] = await planSplits({ inputs: [url], reader, splitBytes: undefined });
      return split!.ranges[0]!.version;
    };
    const first = await versionVia(`${monday}?signature=1`);
    expect(await versionVia(`${monday}?signature=2`)).toBe(first);
    expect(await versionVia(tuesday!)).not.toBe(first);
  });

  it.each([
    ["br", brotliCompressSync(text)],
    ["deflate", deflateSync(text)],
    ["deflate", deflateRawSync(text)],
    ["gzip", gzipSync(text)],
    ["x-gzip, GZIP", gzipSync(gzipSync(text))],
    ["deflate, br", brotliCompressSync(deflateSync(text))],
    ["UTF-8", text],
  ])("is decoded from %s as by fetch", async (encoding, body) => {
    for (const ranges of [{}, { status: 200 }, { status: 203 }]) {
      const url = serve({ body, headers: { "content-encoding": encoding }, ...ranges });
      expect((await rowsIn(reader, url)).join("\n")).toBe(await (await fetch(url)).text());
    }
  });

  it.each([[gzipSync(gzipSync(text))], [text]])(
    "is read if the header gzip covers a layer too few or too many",
    async (body) => {
      const url = serve({ body, headers: { "content-encoding": "gzip" } });
      expect((await rowsIn(reader, url)).join("\n")).toBe(text);
    },
  );

  it.each(["br", "deflate", "compress"])("names the encoding %s if it cannot be undone", async (encoding) => {
    const url = serve({
      body: brotliCompressSync(text).subarray(0, 99),
      headers: { "content-encoding": encoding },
    });
    await expect(rowsIn(reader, url)).rejects.toThrow(`Content-Encoding "${encoding}"`);
  });

  it("follows a redirect that is written in UTF-8", async () => {
    serve({ body: "found" }, "/東京/größe");
    const url = serve({ status: 307, headers: { location: Buffer.from("/東京/größe").toString("latin1") } });
    expect(await rowsIn(reader, url)).toEqual([await (await fetch(url)).text()]);
  });

  const [monday, tuesday] = ["Mon, 02 Mar 2026 00:00:00 GMT", "Tue, 03 Mar 2026 00:00:00 GMT"];
  it.each([
    ['"a"', "new and longer", monday, "INPUT_CHANGED"],
    ['W/"a"', "new and longer", monday, "INPUT_CHANGED"],
    ['W/"a"', "new", tuesday, "INPUT_CHANGED"],
    ['"a"', "old", tuesday, "old"],
  ])("that keeps the ETag %s, and then has '%s' of %s, gives %s", async (etag, body, modified, expected) => {
    const url = serve({ body: "old", headers: { etag, "last-modified": monday } });
    const [split] = await planSplits({ inputs: [url], reader, splitBytes: undefined });
    serve({ body, headers: { etag, "last-modified": modified } }, new URL(url).pathname);
    const read = async (): Promise<unknown> => {
      for await (const { records } of createRecordSource(reader).batches(split!)) return records[0];
      return undefined;
    };
    expect(await read().catch(({ code }) => code)).toBe(expected);
  });

  it("warns if it gives a web page in place of the file", async () => {
    const page = { body: "\n<html><form>", headers: { "content-type": "text/html; charset=utf-8" } };
    const movedTo = (location: string, path: string): string =>
      serve({ status: 302, headers: { location } }, path);
    const inputs = [
      movedTo(serve(page, "/login"), "/export"),
      serve(page, "/blob/sales.jsonl"),
      movedTo(serve(page, "/news/"), "/news"),
      serve(page, "/about.html"),
      serve({ ...page, body: "1,2" }, "/export.php"),
    ];
    const warnings: string[] = [];
    await planSplits({ inputs, reader, splitBytes: undefined, warn: ({ text }) => warnings.push(text) });
    expect(warnings).toEqual([
      expect.stringMatching(/export redirects to the web page \S+login,.*HTTP_INPUT_HEADERS/),
      expect.stringContaining("sales.jsonl gives a web page"),
    ]);
  });

  it("keeps its query out of the output, the cache and the warnings", async () => {
    const dir = tempFolder();
    writeFileSync(
      join(dir, "job.ts"),
      `import { csv, definePipeline } from "fanfold";
      export default definePipeline({
        name: "signed",
        inputs: { rows: csv({ fields: { n: "int32", absent: "string?" } }) },
        plan: ({ rows }) => ({ rows: rows.map(({ n }) => ({ n: 1n / BigInt(n) })) }),
      });`,
    );
    const url = `${serve({ body: "n\n1\nx\n0\n" }, "/signed.csv")}?token=open/sesame`;
    const [out, cache] = [join(dir, "out"), join(dir, "cache")];
    const options = ["--skip-bad-records", "2", "--incremental", "--cache-dir", cache, "--workers", "1"];
    const { stderr, exitCode } = await fanfold(["run", join(dir, "job.ts"), url, "--out", out, ...options]);
    const files = readdirSync(dir, { recursive: true, withFileTypes: true }).filter((each) => each.isFile());
    const stored = files.map(({ parentPath, name }) => readFileSync(join(parentPath, name), "latin1")).join();
    expect([exitCode, stderr]).toEqual([0, expect.stringContaining("absent")]);
    expect(stored).toContain('signed.csv","offset"');
    expect(stored + stderr).not.toContain("sesame");
  });
});
