import { execFile, execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { homedir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { describe, expect, it } from "vitest";
import { notTested } from "../oracles.js";

const at = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
const guard = at("network-guard.cjs");
/** Reserved for documentation. Only the stub gets them. */
const outside = ["192.0.2.1", "2001:db8::1", "::ffff:192.0.2.1", "localhost.invalid", "127.0.0.1.invalid"];
const allOutside = (code: string) => Object.fromEntries(["query", ...outside].map((host) => [host, code]));

it("is loaded in the process of a test", () => {
  expect(Object.keys(createRequire(import.meta.url).cache)).toContain(guard);
});

for (const name of ["this Node", "node26"]) {
  const node =
    name === "this Node"
      ? process.execPath
      : join(process.env["FANFOLD_RUNTIMES"] ?? "/none", name, "bin/node");
  if (!existsSync(node)) notTested(`the network guard on ${name}, since FANFOLD_RUNTIMES does not have it`);

  describe.runIf(existsSync(node))(name, () => {
    async function attempts(variables: NodeJS.ProcessEnv): Promise<unknown> {
      const env = {
        NODE_OPTIONS: `--require ${JSON.stringify(at("fixtures/stub-network.cjs"))}`,
        ...variables,
      };
      const { stdout } = await promisify(execFile)(
        node,
        [at("fixtures/attempts.mjs"), "127.8.9.10", ...outside],
        { env },
      );
      return JSON.parse(stdout);
    }

    it("lets only loopback reach the system, unless the network is opened", async () => {
      expect(await attempts({})).toEqual({ "127.8.9.10": "ENOSYS", ...allOutside("EPERM") });
      expect(await attempts({ TEST_NETWORK: "open" })).toMatchObject(allOutside("ENOSYS"));
    });

    it.each(["spawn", "spawnSync"])(
      "isolates a grandchild that %s starts without variables, and prints nothing",
      (method) => {
        const report =
          "[os.homedir(), process.env.AWS_EC2_METADATA_DISABLED, Object.keys(require.cache)].join()";
        const script = `child_process.${method}(process.execPath, ["-p", "${report}"], { env: {}, stdio: [0, 1, 1] })`;
        expect(execFileSync(node, ["-e", script], { env: {}, encoding: "utf8" })).toBe(
          `${homedir()},true,${guard}\n`,
        );
      },
    );
  });
}
