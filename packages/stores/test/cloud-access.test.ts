/** Paths, settings and credentials of the clouds' stores. Requests go only to a mock on loopback. */
import { generateKeyPairSync, verify } from "node:crypto";
import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import { fileOf, temporaryFolder } from "../../formats/test/files.js";
import { lentAccess, outputStoreOf, storeOf, storeVariables } from "../src/objects/known-stores.js";
import { resolveLocation } from "../src/places/object-place.js";
import { Renewed, useAccess } from "../src/places/store-access.js";
import { findAzureAccess } from "../src/services/azure-access.js";
import { findGoogleAccess } from "../src/services/google-access.js";
import { S3AccessSource, useS3Access } from "../src/services/s3-access.js";

const folder = temporaryFolder();
afterEach(() => {
  vi.unstubAllEnvs();
  vi.useRealTimers();
});

async function mock(listener: RequestListener): Promise<string> {
  const server = createServer(listener);
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test.each([
  ["s3a://lake/a/", "s3://lake/a"],
  ["file:///data/a%20b/?.csv", "/data/a b/?.csv"],
  ["file://localhost/data/100%/#1", "/data/100%/#1"],
  ["abfss://lake@shop.dfs.core.windows.net/a/", "abfss://lake@shop.dfs.core.windows.net/a"],
])("%s is %s", (given, resolved) => expect(resolveLocation(given)).toBe(resolved));

test.each([
  ["wasbs://lake@shop.blob.core.windows.net/a", "write az://"],
  ["gcs://lake/a", "write gs://"],
  ["GS://lake/a", "lower case"],
  ["file://data/a", "three slashes"],
  ["mysql://host/shop", "the package mysql2"],
  ["mongodb+srv://host/shop", "the package mongodb"],
  ["ftp://host/a", "FANFOLD_STORES"],
  ["abfss://lake@shop.dfs.core.windows.net.example/a", "must have the form"],
])("%s is refused with advice", (given, advice) => expect(() => resolveLocation(given)).toThrow(advice));

test("a user's own store for gs:// is still used, and no credentials are looked for", async () => {
  vi.stubEnv(
    "FANFOLD_STORES",
    fileOf(
      folder,
      "gs.mjs",
      'export default { scheme: "gs", open: (own) => ({ find: (key) => [own, key] }) };',
    ),
  );
  vi.stubEnv("GOOGLE_APPLICATION_CREDENTIALS", "/absent");
  expect(await (await storeOf("gs://lake/a")).store.find("a")).toEqual(["lake", "a"]);
  expect(await lentAccess(["gs"])).toBe("[]");
});

test("a connection string gives the endpoint, of which only an engine's tasks are told", async () => {
  const text =
    "DefaultEndpointsProtocol=https;AccountName=shop;AccountKey=c2VjcmV0==;EndpointSuffix=core.chinacloudapi.cn";
  const endpoint = "https://shop.blob.core.chinacloudapi.cn";
  expect(await findAzureAccess({ AZURE_STORAGE_CONNECTION_STRING: text })).toMatchObject({
    endpoint,
    key: "c2VjcmV0==",
  });
  vi.stubEnv("AZURE_STORAGE_CONNECTION_STRING", text);
  expect(await storeVariables(["abfss"])).toEqual({
    AZURE_STORAGE_ACCOUNT: "shop",
    AZURE_STORAGE_SERVICE_ENDPOINT: endpoint,
  });
});

test("a credential in the wrong variable is not shown", async () => {
  const refusals = await Promise.allSettled([
    findAzureAccess({ AZURE_STORAGE_CONNECTION_STRING: "sig=secret" }),
    findAzureAccess({ AZURE_STORAGE_ACCOUNT: "secret==" }),
    findGoogleAccess({ GOOGLE_APPLICATION_CREDENTIALS: '{"private_key":"secret"}' }),
    findGoogleAccess({ GOOGLE_APPLICATION_CREDENTIALS: fileOf(folder, "bad.json", "secret") }),
  ]);
  expect(refusals).toMatchObject(
    Array(4).fill({ reason: { code: "USAGE", message: expect.not.stringContaining("secret") } }),
  );
});

test("a SAS token needs its account or its endpoint", async () => {
  const sas = { AZURE_STORAGE_SAS_TOKEN: "sig=secret" };
  await expect(findAzureAccess(sas)).rejects.toThrow(/^(?!.*secret).*AZURE_STORAGE_ACCOUNT/);
  for (const place of [
    { AZURE_STORAGE_ACCOUNT: "shop" },
    { AZURE_STORAGE_SERVICE_ENDPOINT: "http://127.0.0.1:1/shop" },
  ])
    expect(await findAzureAccess({ ...sas, ...place })).toMatchObject({ sas: "sig=secret" });
});

test("the key of one account is not used for another", async () => {
  useAccess("az", { account: "shop", key: "c2VjcmV0", endpoint: "http://127.0.0.1:1" });
  const { store } = await outputStoreOf("abfss://lake@other.dfs.core.windows.net");
  await expect(store.write("a", Buffer.alloc(1))).rejects.toThrow("for the account shop, not other");
});

test("the key of a service account signs a token, and stays with the worker", async () => {
  const { privateKey, publicKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  const file = {
    type: "service_account",
    client_email: "a@b.example",
    private_key: privateKey.export({ type: "pkcs8", format: "pem" }),
  };
  const access = await findGoogleAccess({
    GOOGLE_APPLICATION_CREDENTIALS: fileOf(folder, "key.json", JSON.stringify(file)),
  });
  const [header, claims, signature] = access.token!.split(".");
  expect(
    verify("sha256", Buffer.from(`${header}.${claims}`), publicKey, Buffer.from(signature!, "base64url")),
  ).toBe(true);
  expect(JSON.parse(Buffer.from(claims!, "base64url").toString())).toMatchObject({
    iss: "a@b.example",
    exp: access.expiresMs! / 1000,
  });
  expect(JSON.stringify(access)).not.toContain("PRIVATE");
});

test("a token is renewed before it expires, and kept while its source is down", async () => {
  vi.useFakeTimers({ toFake: ["Date"], now: 0 });
  const minute = 60_000;
  const answers = [
    { expiresMs: 60 * minute },
    { lacks: "down" },
    { expiresMs: 120 * minute },
    { lacks: "down" },
  ];
  const renewed = new Renewed<(typeof answers)[number]>(async () => answers.shift()!);
  const got = [];
  for (const minutes of [0, 50, 56, 57, 121]) {
    vi.setSystemTime(minutes * minute);
    const { expiresMs, lacks } = await renewed.get();
    got.push(lacks ?? expiresMs! / minute);
  }
  expect(got).toEqual([60, 60, 60, 120, "down"]);
});

test.each(["az", "gs"])(
  "a request to %s:// with an expired token is repeated with the next one",
  async (scheme) => {
    const seen: unknown[] = [];
    const endpoint = await mock(({ headers }, response) => {
      seen.push(headers.authorization);
      useAccess(scheme, { endpoint, token: "new" });
      response.writeHead(headers.authorization === "Bearer new" ? 200 : 401).end();
    });
    useAccess(scheme, { endpoint, token: "old" });
    await (await outputStoreOf(`${scheme}://lake`)).store.write("a", Buffer.alloc(1));
    expect(seen).toEqual(["Bearer old", "Bearer new"]);
  },
);

test("Google's refusal names the missing permission", async () => {
  const body = JSON.stringify({ error: { message: "a@b.example does not have storage.objects.get access" } });
  useAccess("gs", {
    endpoint: await mock((_request, response) => response.writeHead(403).end(body)),
    token: "t",
  });
  await expect((await storeOf("gs://lake")).store.find("a")).rejects.toThrow(
    /do not allow it.*storage.objects.get/,
  );
});

test("Azure's copy of an upload is awaited, begun again if it fails, and made to forget its source", async () => {
  const states = [undefined, "pending", "failed", "pending", "success"];
  const changes: string[] = [];
  const endpoint = await mock(({ method, url = "", headers }, response) => {
    if (method === "GET") return void response.end("<BlockList></BlockList>");
    const state = method === "HEAD" ? states.shift() : "";
    if (method !== "HEAD")
      changes.push(headers["x-ms-copy-source"] ? "copy" : (/comp=(\w+)/.exec(url)?.[1] ?? method!));
    const blob = {
      etag: '"1"',
      "x-ms-meta-fanfold": upload.id,
      "x-ms-copy-source": "source?sig=1",
      "x-ms-copy-status": state,
    };
    response
      .writeHead(
        state === undefined ? 404 : 200,
        state === undefined ? { "x-ms-error-code": "BlobNotFound" } : blob,
      )
      .end();
  });
  useAccess("az", { endpoint, sas: "sig=1" });
  const { store } = await outputStoreOf("az://lake");
  const upload = await store.beginUpload("a", "job");
  expect(await store.completeUpload(upload, [{ number: 1, version: "", bytes: 1 }])).toBe(true);
  expect(changes).toEqual(["blocklist", "copy", "copy", "properties", "DELETE"]);
});

test("without credentials, S3 gets unsigned requests for reading, and none for writing", async () => {
  const seen: unknown[] = [];
  const endpoint = await mock(({ url, headers }, response) => {
    seen.push(headers.authorization);
    response.writeHead(url!.startsWith("/open/") ? 200 : 403, { "content-length": 0, etag: "1" }).end();
  });
  useS3Access(
    await new S3AccessSource(
      { HOME: folder, AWS_ENDPOINT_URL: endpoint },
      async () => undefined,
    ).getOrAnonymous(),
  );
  const [open, closed] = [await outputStoreOf("s3://open"), await outputStoreOf("s3://closed")];
  expect(await open.store.find("a")).toMatchObject({ version: "1" });
  await expect(closed.store.find("a")).rejects.toThrow(/not public.*AWS_ACCESS_KEY_ID/);
  expect(new Set(seen.splice(0))).toEqual(new Set([undefined]));
  await expect(open.store.write("a", Buffer.alloc(1))).rejects.toMatchObject({ code: "USAGE" });
  expect(seen).toEqual([]);
});
