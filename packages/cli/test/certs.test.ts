import { spawnSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { connect, createServer } from "node:tls";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { hasProgram } from "../../../test/programs.js";
import { createCertificates } from "../src/admin/certs.js";

const dir = mkdtempSync(join(tmpdir(), "fanfold-certs-"));
const at = (name: string): string => join(dir, name);
const read = (name: string): string => readFileSync(at(name), "utf8");

beforeAll(async () => {
  const options = { host: [], role: "coordinator", ttl: 3_600_000, force: false, keep: false, secret: false };
  for (const authority of ["old", "new"]) {
    await createCertificates(["node"], { ...options, dir: at(authority), json: false });
  }
});

afterAll(() => rmSync(dir, { recursive: true, force: true }));

/** Whether a client that trusts `ca` takes the certificate of that authority's node. */
async function isTrusted(authority: string, ca: string): Promise<boolean> {
  const server = createServer({
    cert: read(`${authority}/node.pem`),
    key: read(`${authority}/node-key.pem`),
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const client = connect({ host: "127.0.0.1", port, ca, rejectUnauthorized: false });
  await once(client, "secureConnect");
  client.destroy();
  server.close();
  return client.authorized;
}

describe("certificates of `fanfold certs create`", () => {
  it("are taken beside those of another authority, in whatever order both are trusted", async () => {
    const both = [read("old/ca.pem"), read("new/ca.pem")];
    for (const ca of [both.join(""), both.reverse().join("")]) {
      expect([await isTrusted("old", ca), await isTrusted("new", ca)]).toEqual([true, true]);
    }
    expect(await isTrusted("old", read("new/ca.pem"))).toBe(false);
  });

  it.runIf(hasProgram("openssl", "strict certificates"))("pass a strict reading of RFC 5280", () => {
    writeFileSync(at("both.pem"), read("old/ca.pem") + read("new/ca.pem"));
    const args = [
      "verify",
      "-x509_strict",
      "-CAfile",
      at("both.pem"),
      at("old/node.pem"),
      at("new/node.pem"),
    ];
    const { stdout, stderr } = spawnSync("openssl", args, { encoding: "utf8" });
    expect(stdout + stderr).toBe(`${at("old/node.pem")}: OK\n${at("new/node.pem")}: OK\n`);
  });
});

describe("--host", () => {
  const options = { role: "worker", ttl: 3_600_000, force: false, keep: false, secret: false, json: false };

  it("is stored in the form that TLS clients compare", async () => {
    const host = ["Köln.example", "[2001:db8::7]", "::ffff:192.0.2.9", "fe80::1%eth0", "*.pool.example"];
    await createCertificates(["node"], { ...options, dir: at("hosts"), host });
    const certificate = new X509Certificate(read("hosts/node.pem"));
    for (const name of ["xn--kln-sna.example", "a.pool.example"])
      expect(certificate.checkHost(name)).toBeDefined();
    for (const address of ["2001:db8::7", "::ffff:192.0.2.9", "fe80::1", "::1"])
      expect(certificate.checkIP(address)).toBe(address);
  });

  it.each(["w.example:7101", "[::1]:7101", "https://w.example", "a.example,b.example", ""])(
    "warns about %j, and keeps the other hosts",
    async (host) => {
      const printed = vi.spyOn(process.stderr, "write").mockReturnValue(true);
      onTestFinished(() => printed.mockRestore());
      await createCertificates(["node"], {
        ...options,
        force: true,
        dir: at("odd"),
        host: [host, "c.example"],
      });
      expect(printed.mock.calls.join()).toContain(`${JSON.stringify(host)} is not a host name`);
      expect(new X509Certificate(read("odd/node.pem")).checkHost("c.example")).toBe("c.example");
    },
  );
});
