/** The makers' libraries get tokens for a workload from a mock on loopback. Each test names the credential source, so the library tries no other. */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it } from "vitest";
import { temporaryFolder } from "../../packages/formats/test/files.js";
import { cloudsFolder, isInstalled } from "./emulators.js";

const folder = temporaryFolder();
let tokens = 0;
const seen: (string | undefined)[] = [];
const server = createServer(({ url = "", headers }, response) => {
  if (url.startsWith("/token")) {
    tokens += 1;
    const expiry = { expires_in: 3600, expires_on: `${Math.floor(Date.now() / 1000) + 3600}` };
    response.setHeader("content-type", "application/json");
    response.end(JSON.stringify({ access_token: "for-the-workload", token_type: "Bearer", ...expiry }));
  } else {
    seen.push(headers.authorization);
    response.writeHead(404, { "x-ms-error-code": "BlobNotFound" }).end();
  }
});
let url: string;
beforeAll(async () => {
  await once(server.listen(0, "127.0.0.1"), "listening");
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterAll(() => void server.close());

/** Returns what three runs send. They must share one token. */
async function authorizationFor(location: string, library: string, env: Record<string, string>) {
  const parentURL = pathToFileURL(join(cloudsFolder, "main.js")).href;
  const hook = `export const resolve = (name, context, next) => next(name, name === "${library}" ? { ...context, parentURL: "${parentURL}" } : context);`;
  const program = `(await import("node:module")).register(${JSON.stringify(`data:text/javascript,${encodeURIComponent(hook)}`)});
    const { inStoreRun, storeOf } = await import("${new URL("../../packages/stores/dist/index.js", import.meta.url)}");
    for (const n of [1, 2, 3]) {
      process.env.AWS_SESSION_TOKEN = n;
      await inStoreRun(async () => (await storeOf("${location}")).store.find("a"));
    }`;
  tokens = 0;
  await promisify(execFile)(process.execPath, ["--input-type=module", "-e", program], {
    env: { HOME: folder, ...env },
  });
  expect([tokens, seen.length]).toEqual([1, 3]);
  return [...new Set(seen.splice(0))];
}

it.skipIf(!isInstalled(join(cloudsFolder, "node_modules/@azure/identity")))(
  "a managed identity on Azure",
  async () => {
    const env = {
      AZURE_STORAGE_ACCOUNT: "test",
      AZURE_STORAGE_SERVICE_ENDPOINT: url,
      AZURE_TOKEN_CREDENTIALS: "ManagedIdentityCredential",
      IDENTITY_ENDPOINT: `${url}/token`,
      IDENTITY_HEADER: "a header",
    };
    expect(await authorizationFor("az://lake", "@azure/identity", env)).toEqual(["Bearer for-the-workload"]);
  },
);

it.skipIf(!isInstalled(join(cloudsFolder, "node_modules/google-auth-library")))(
  "workload identity federation on Google Cloud",
  async () => {
    const [file, credentials] = [join(folder, "token"), join(folder, "credentials.json")];
    writeFileSync(file, "from-the-platform");
    const subject = {
      subject_token_type: "urn:ietf:params:oauth:token-type:jwt",
      credential_source: { file },
    };
    writeFileSync(
      credentials,
      JSON.stringify({ type: "external_account", audience: "pool", token_url: `${url}/token`, ...subject }),
    );
    const env = {
      STORAGE_EMULATOR_HOST: url,
      GOOGLE_APPLICATION_CREDENTIALS: credentials,
      GOOGLE_CLOUD_PROJECT: "test",
      METADATA_SERVER_DETECTION: "none",
    };
    expect(await authorizationFor("gs://lake", "google-auth-library", env)).toEqual([
      "Bearer for-the-workload",
    ]);
  },
);
