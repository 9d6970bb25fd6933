/** Proxies, private authorities and the demands of particular services. Servers on loopback stand in for them. */
import { createHash } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer, type IncomingMessage, type RequestListener, type Server } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { type AddressInfo, connect } from "node:net";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { objectOutputError, useS3Access } from "@fanfold/stores";
import { expect, onTestFinished, test } from "vitest";
import { createCertificates } from "../../cli/src/admin/certs.js";
import { temporaryFolder } from "../../formats/test/files.js";
import { proxyFor } from "../../stores/src/requests/http-connections.js";
import { S3AccessSource } from "../../stores/src/services/s3-access.js";
import { S3Store } from "../../stores/src/services/s3-store.js";
import { writeConditionally } from "../src/output/objects/conditional-write.js";

const folder = temporaryFolder();
const store = new S3Store("bucket");
const bytes = Buffer.from("rows");

async function listening(server: Server): Promise<string> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function use(endpoint: string, variables: Record<string, string> = {}): Promise<void> {
  const dummy = {
    HOME: "/nowhere",
    AWS_ACCESS_KEY_ID: "dummy",
    AWS_SECRET_ACCESS_KEY: "dummy",
    AWS_EC2_METADATA_DISABLED: "true",
  };
  useS3Access(await new S3AccessSource({ ...dummy, AWS_ENDPOINT_URL: endpoint, ...variables }).get());
}

function recording(requests: IncomingMessage[]): RequestListener {
  return (request, response) => {
    requests.push(request);
    request.resume().on("end", () => response.end("<Result><UploadId>u</UploadId></Result>"));
  };
}

test("a proxy gets plain requests with its password, and the bucket may be in the host's name", async () => {
  const requests: IncomingMessage[] = [];
  const proxy = await listening(createServer(recording(requests)));
  await use("http://localhost:1", {
    HTTP_PROXY: `http://me:p%40ss@${proxy}`,
    FANFOLD_S3_ADDRESSING: "virtual",
  });
  await store.write("a b", bytes);
  const headers = { host: "bucket.localhost:1", "proxy-authorization": `Basic ${btoa("me:p@ss")}` };
  expect(requests.map(({ url, headers }) => ({ url, headers }))).toMatchObject([
    { url: "http://bucket.localhost:1/a%20b", headers },
  ]);
});

test("TLS goes through a tunnel, and is verified by the CA bundle", async () => {
  const options = { role: "worker", ttl: 3_600_000, force: false, keep: false, secret: false, json: false };
  await createCertificates(["s3"], { ...options, dir: folder, host: ["127.0.0.1"] });
  const [key, cert, ca] = [join(folder, "s3-key.pem"), join(folder, "s3.pem"), join(folder, "ca.pem")];
  const requests: IncomingMessage[] = [];
  const service = await listening(
    createTlsServer({ key: readFileSync(key), cert: readFileSync(cert) }, recording(requests)),
  );
  const tunnels: unknown[] = [];
  const proxy = createServer().on("connect", ({ url, headers }, client) => {
    if (headers["proxy-authorization"] === undefined)
      return void client.end("HTTP/1.1 407 Who are you\r\n\r\n");
    tunnels.push(url);
    client.write("HTTP/1.1 200 OK\r\n\r\n");
    client
      .on("error", () => {})
      .pipe(connect(Number(service.split(":")[1]), "127.0.0.1").on("error", () => {}))
      .pipe(client);
  });
  const address = await listening(proxy);
  const refusal = () =>
    store.write("a", bytes).catch((error) => objectOutputError("s3://bucket/a", error).message);
  await use(`https://${service}`, { https_proxy: `me:secret@${address}`, AWS_CA_BUNDLE: ca });
  for (const name of ["a", "b"]) await store.write(name, bytes);
  expect([tunnels, requests.length]).toEqual([[service], 2]);
  expect(requests[0]!.headers["proxy-authorization"]).toBeUndefined();
  await use(`https://${service}`, { https_proxy: `me:secret@${address}` });
  expect(await refusal()).toContain("AWS_CA_BUNDLE");
  await use(`https://${service}`, { https_proxy: address, AWS_CA_BUNDLE: ca });
  expect(await refusal()).toContain(`the proxy ${address}: 407 Who are you`);
});

test.each([
  ["*", true],
  ["example", true],
  ["a, .example", true],
  ["*.example", true],
  ["s3.example:443", true],
  ["s3.example:80", false],
  ["ample", false],
  ["", false],
])("NO_PROXY=%s: s3.example is reached directly: %s", (except, isDirect) => {
  expect(proxyFor(new URL("https://s3.example"), { "https:": "proxy:3128", except }) === undefined).toBe(
    isDirect,
  );
});

test("uploads have the checksum that Object Lock demands, and encryption is asked for only when an object is created", async () => {
  const requests: IncomingMessage[] = [];
  const FANFOLD_S3_HEADERS = "x-amz-request-payer=requester, X-Amz-Server-Side-Encryption=aws:kms";
  await use(`http://${await listening(createServer(recording(requests)))}`, { FANFOLD_S3_HEADERS });
  await store.write("a", bytes);
  await store.uploadPart(await store.beginUpload("a", "job"), 1, bytes);
  await store.find("a");
  const md5 = createHash("md5").update(bytes).digest("base64");
  const sent = (name: string) => requests.map(({ headers }) => headers[name]);
  expect(sent("content-md5")).toEqual([md5, undefined, md5, undefined]);
  expect(sent("x-amz-server-side-encryption")).toEqual(["aws:kms", "aws:kms", undefined, undefined]);
  expect(new Set(sent("x-amz-request-payer"))).toEqual(new Set(["requester"]));
  for (const signature of sent("authorization")) expect(signature).toContain("x-amz-request-payer");
});

test("a refusal keeps the service's reason", async () => {
  const server = createServer((_, response) =>
    response
      .writeHead(403)
      .end("<Error><Code>AccessDenied</Code><Message>no kms:GenerateDataKey</Message></Error>"),
  );
  await use(`http://${await listening(server)}`);
  expect(await store.write("kms", bytes).catch((error) => objectOutputError("", error).message)).toContain(
    "no kms:GenerateDataKey",
  );
});

test.each([
  ["obeys both conditions", 412, 412, false],
  ["ignores them", 200, 200, true],
  ["does not implement them", 501, 501, true],
  ["obeys only If-None-Match", 412, 200, true],
])("a lock is written where the service %s", async (_, ifNoneMatch, ifMatch, usesClaims) => {
  const keys = new Set<string>();
  const written: string[] = [];
  const server = createServer(({ url, method, headers }, response) => {
    const key = url!.slice("/bucket/".length);
    const isConditional = headers["if-none-match"] ?? headers["if-match"];
    const refusal = headers["if-match"] ? ifMatch : ifNoneMatch;
    if (method === "GET") return void response.end("<ListBucketResult></ListBucketResult>");
    if (method === "HEAD") response.statusCode = keys.has(key) ? 200 : 404;
    else if (method === "DELETE") keys.delete(key);
    else if (isConditional && (keys.has(key) || refusal === 501)) response.statusCode = refusal;
    else if (keys.add(key)) written.push(key);
    response.end();
  });
  await use(`http://${await listening(server)}`);
  await writeConditionally(new S3Store("bucket"), {
    key: "lock",
    bytes,
    version: undefined,
    scratchPrefix: "scratch/",
    jobId: "job",
    isRunning: async () => true,
  });
  expect([...keys]).toEqual(["lock"]);
  expect(written.some((key) => key.startsWith("lock-claim-"))).toBe(usesClaims);
});

test("objects are read as they are stored, although the service would decompress some and compress others", async () => {
  const packed = gzipSync(bytes);
  const server = createServer(({ url, headers }, response) => {
    const isGzip = headers["accept-encoding"] === "gzip";
    const body = isGzip ? packed : bytes;
    const etag = isGzip === (url === "/bucket/packed") ? '"1"' : 'W/"1"';
    response
      .writeHead(200, { etag, "content-length": body.length, ...(isGzip && { "content-encoding": "gzip" }) })
      .end(body);
  });
  await use(`http://${await listening(server)}`);
  for (const [key, stored] of Object.entries({ packed, plain: bytes })) {
    const { bytes: end, version } = (await store.find(key))!;
    expect(await store.read(key, { start: 0, end, version })).toEqual(stored);
  }
});
