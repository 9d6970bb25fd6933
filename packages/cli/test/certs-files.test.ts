import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { createCertificates } from "../src/admin/certs.js";

it("never writes a certificate and a key to one file, and names a missing key of the authority", async () => {
  const dir = mkdtempSync(join(tmpdir(), "fanfold-certs-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const options = {
    dir,
    host: [],
    role: "worker",
    ttl: 60_000,
    force: true,
    keep: false,
    secret: false,
    json: true,
  };
  const contents = () => readdirSync(dir).map((name) => [name, readFileSync(join(dir, name), "utf8")]);
  await createCertificates(["north", "south-key"], options);
  await createCertificates(["north", "south-key"], options);
  const before = contents();
  for (const names of [["ca-key"], ["north-key"], ["south"], ["east", "east-key"]])
    await expect(createCertificates(names, options)).rejects.toThrow("both a certificate and a private key");
  expect(contents()).toEqual(before);
  rmSync(join(dir, "ca-key.pem"));
  await expect(createCertificates(["west"], options)).rejects.toThrow("ca-key.pem is missing");
});
