import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, mkdtempSync, rmSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { gzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { notTested } from "../../../test/oracles.js";
import { priceServer } from "../server.js";

const hasCurl = spawnSync("curl", ["--version"]).status === 0;
if (!hasCurl) notTested("curl");

describe.skipIf(!hasCurl)("the price server", () => {
  const dir = mkdtempSync(join(tmpdir(), "prices-"));
  const file = join(dir, "prices.jsonl");
  const server = priceServer(file);
  const log = vi.spyOn(console, "error").mockImplementation(() => undefined);
  const small = "product,price\ntea,2\n";
  const large = small + "rye,1.5\n".repeat(100_000);
  beforeAll(async () => void (await once(server.listen(0, "127.0.0.1"), "listening")));
  afterAll(() => {
    server.close();
    rmSync(dir, { recursive: true });
  });

  function curl(...flags: string[]) {
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/prices`;
    const child = spawn("curl", ["-q", "-s", "--noproxy", "*", ...flags, url]);
    child.stdin.on("error", () => undefined);
    return child;
  }

  async function put(body: string | Buffer) {
    const child = curl("-T", "-", "-w", "%{http_code}");
    child.stdin.end(body);
    const [json, status] = (await text(child.stdout)).split("\n");
    return { status: Number(status), ...JSON.parse(json!) };
  }

  it("names every bad line, and exports the others", async () => {
    const answer = await put(gzipSync(`${small}jam,dear\n"oat\nmilk",3\nfig,-1\nnut,1,2\n`));
    expect(answer).toMatchObject({ status: 200, rows: 2, bad: [{ line: 3 }, { line: 6 }, { line: 7 }] });
    expect(await text(curl().stdout)).toBe(`${small}"oat\nmilk",3\n`);
  });

  it("answers malformed uploads with 400, and keeps its list", async () => {
    await put(small);
    for (const body of [
      "",
      large.replace("price", "cost"),
      large.replaceAll("1.5", "x"),
      gzipSync(large).subarray(0, 300),
    ])
      expect(await put(body)).toMatchObject({ status: 400 });
    expect(await text(curl().stdout)).toBe(small);
  });

  it("keeps its list if an upload is cut", async () => {
    await put(small);
    const logged = new Promise((resolve) => log.mockImplementationOnce(resolve));
    const child = curl("-T", "-");
    await new Promise((resolve) => child.stdin.write(large, resolve));
    child.kill();
    expect(await logged).toContain("to its end");
    expect(await text(curl().stdout)).toBe(small);
  });

  it("lets curl see that a download has failed", async () => {
    await put(large);
    appendFileSync(file, "{damaged\n");
    const child = curl();
    child.stdout.resume();
    expect((await once(child, "exit"))[0]).toBeGreaterThan(0);
    expect(await put(small)).toMatchObject({ status: 200 });
  });
});
