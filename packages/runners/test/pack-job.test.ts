import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, describe, expect, it, vi } from "vitest";
import { packJob } from "../src/index.js";

const dir = mkdtempSync(join(tmpdir(), "fanfold-pack-test-"));
afterAll(() => rmSync(dir, { recursive: true, force: true }));

function write(name: string, content: string | Buffer): string {
  mkdirSync(dirname(join(dir, name)), { recursive: true });
  writeFileSync(join(dir, name), content);
  return join(dir, name);
}

/** Returns an archive with the layout of Node's own, whose program has only the start of an ELF file for arm64. */
function nodeArchive(name: string, start = "\x7fELF"): string {
  const program = Buffer.alloc(64).fill(start, 0, 4, "latin1");
  program.writeUInt16LE(183, 18);
  write(`${name}/bin/node`, Buffer.concat([program, Buffer.from("/lib/ld-musl-aarch64.so.1")]));
  write(`${name}/LICENSE`, "The licence of Node");
  execFileSync("tar", ["-czf", `${name}.tar.gz`, name], { cwd: dir });
  return join(dir, `${name}.tar.gz`);
}

const job = write(
  "job.mjs",
  'import { from } from "fanfold"; export default from("s3://unreachable/sales").map(() => process.env.API_KEY);',
);

describe.skipIf(process.platform === "win32")("packing a job", () => {
  const node = process.platform === "win32" ? "" : nodeArchive("node-linux");

  it("needs no access to its data, brings the given Node with its licence, and stores no variable", async () => {
    vi.stubEnv("API_KEY", "a-long-and-private-key");
    const { main, archive, platform } = await packJob(job, { out: join(dir, "app"), node });
    expect(platform).toBe("linux-arm64-musl");
    const all = execFileSync("tar", ["-xzOf", archive], { maxBuffer: 2 ** 28 });
    expect(all.includes("The licence of Node")).toBe(true);
    expect(all.includes("a-long-and-private-key")).toBe(false);
    expect(readFileSync(main, "utf8")).not.toMatch(/^from fanfold_|a-long-and-private-key/m);
  });

  it("refuses a Node for another system", async () => {
    const options = { out: join(dir, "never"), node: nodeArchive("node-darwin", "\xcf\xfa\xed\xfe") };
    await expect(packJob(job, options)).rejects.toThrow("it is not for Linux");
  });

  it("names a native package that has no build for the platform", async () => {
    write("node_modules/native/package.json", '{ "name": "native", "version": "1.0.0", "cpu": ["x64"] }');
    write("node_modules/native/index.js", "");
    const native = write("native.mjs", 'import "native"; export default {};');
    await expect(packJob(native, { out: join(dir, "never"), node, external: "native" })).rejects.toThrow(
      "The package native 1.0.0 cannot be sent to workers on linux-arm64-musl",
    );
    expect(existsSync(join(dir, "never"))).toBe(false);
  });

  it("keeps a main.py that the user has written", async () => {
    const own = write("own/main.py", "print(1)\n");
    await expect(packJob(job, { out: dirname(own), node })).rejects.toMatchObject({ code: "OUTPUT_EXISTS" });
    expect(readFileSync(own, "utf8")).toBe("print(1)\n");
  });
});
