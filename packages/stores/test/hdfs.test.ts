/** Paths and requests. `bash .ci/all hadoop` tests the store on a real HDFS. */
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { listInputFiles } from "../../tables/src/index.js";
import { resolveLocation } from "../src/places/object-place.js";
import { askHdfs } from "../src/services/hdfs-requests.js";

afterEach(() => vi.unstubAllEnvs());

function configure(settings: Readonly<Record<string, string>>): void {
  const dir = mkdtempSync(join(tmpdir(), "fanfold-hdfs-"));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const property = ([name, value]: readonly string[]): string =>
    `<property><name>${name}</name>\n<value> ${value} </value></property>`;
  const comment = `<!-- ${property(["fs.defaultFS", "hdfs://old"])} -->`;
  writeFileSync(
    join(dir, "core-site.xml"),
    `<configuration>${Object.entries(settings).map(property).join("")}${comment}</configuration>`,
  );
  vi.stubEnv("HADOOP_CONF_DIR", dir);
}

async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

describe("a path on HDFS", () => {
  it("gets the HTTP address of the default file system, and of no other", () => {
    configure({ "fs.defaultFS": "hdfs://name:8020" });
    for (const path of ["hdfs:///a/b", "hdfs://name/a//b/", "hdfs://name:8020/a/c/../b"])
      expect(resolveLocation(path)).toBe("webhdfs://name:9870/a/b");
    for (const path of ["hdfs://other/a", "hdfs://name:9000/a"])
      expect(() => resolveLocation(path)).toThrow("Set HADOOP_CONF_DIR");
  });

  it("gets all NameNodes of a name service", () => {
    configure({
      "dfs.ha.namenodes.lake": "a, b",
      "dfs.namenode.http-address.lake.a": "one:50070",
      "dfs.namenode.rpc-address.lake.b": "two:8020",
    });
    expect(resolveLocation("hdfs://lake/in")).toBe("webhdfs://one:50070,two:9870/in");
  });

  it("is refused without a port, or with a password", () => {
    for (const path of ["webhdfs://name/in", "webhdfs://me:secret@name:9870/in"])
      expect(() => resolveLocation(path)).toThrow("needs the NameNode's host and HTTP port");
  });
});

describe("a request to HDFS", () => {
  const request = { method: "PUT", key: "a", query: { op: "CREATE" }, body: Buffer.from("bytes") } as const;

  it("finds the active NameNode, and is repeated when a DataNode drops the connection", async () => {
    const asked: string[] = [];
    const dataNode = await serve((given, response) => {
      if (asked.includes("data")) {
        response.writeContinue();
        given.pipe(response);
      } else response.destroy();
      asked.push("data");
    });
    const standby = await serve((_, response) => {
      asked.push("standby");
      response.writeHead(403).end(JSON.stringify({ RemoteException: { exception: "StandbyException" } }));
    });
    const active = await serve((_, response) => {
      asked.push("active");
      response.writeHead(307, { location: `http://${dataNode}/` }).end();
    });
    expect(await askHdfs(`${standby},${active}`, request)).toEqual(request.body);
    expect(asked).toEqual(["standby", "active", "data", "active", "data"]);
  });

  it("goes to another DataNode when one is dead, and has the type that HttpFS demands", async () => {
    const dead = await serve((_, response) => response.destroy());
    const alive = await serve(({ headers }, response) => response.end(headers["content-type"]));
    const nameNode = await serve(({ url }, response) => {
      const isExcluded = new URL(url!, "http://name").searchParams.get("excludedatanodes") === "127.0.0.1";
      response.writeHead(307, { location: `http://${isExcluded ? alive : dead}/` }).end();
    });
    expect(String(await askHdfs(nameNode, request))).toBe("application/octet-stream");
  });

  it("lists no folder that is hidden, or that a glob cannot match", async () => {
    const listed: string[] = [];
    const entry = (pathSuffix: string, type: string) => ({
      pathSuffix,
      type,
      length: 0,
      modificationTime: 1,
      fileId: 1,
    });
    const nameNode = await serve(({ url }, response) => {
      const [path = "", query = ""] = url!.slice("/webhdfs/v1/".length).split("?");
      if (!query.includes("LISTSTATUS"))
        return void response.writeHead(404).end('{"RemoteException":{"exception":"FileNotFoundException"}}');
      listed.push(path);
      const FileStatus =
        path === "t/"
          ? [".staging", "_tmp", "a", "b"].map((name) => entry(name, "DIRECTORY"))
          : [entry("f", "FILE")];
      response.end(JSON.stringify({ FileStatuses: { FileStatus } }));
    });
    expect(await listInputFiles([`webhdfs://${nameNode}/t`])).toHaveLength(2);
    expect(await listInputFiles([`webhdfs://${nameNode}/t/[a]/*`])).toHaveLength(1);
    expect(listed.filter((path) => /^t\/[.b_]/.test(path))).toEqual(["t/b/"]);
  });

  it.each([
    [401, "Kerberos, which Fanfold does not support"],
    [404, "is it a NameNode's HTTP address"],
  ])("explains a plain answer %i", async (status, message) => {
    const address = await serve((_, response) => response.writeHead(status).end());
    await expect(askHdfs(address, request)).rejects.toThrow(message);
  });
});
