/** Azure Blob Storage, against Azurite, with Microsoft's Python client and `deltalake` as the other programs. */
import { join } from "node:path";
import { delta } from "fanfold";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import { outputStoreOf, useAccess } from "../../packages/stores/dist/index.js";
import { findAzureAccess } from "../../packages/stores/dist/services/azure-access.js";
import { AzureStore, azure } from "../../packages/stores/dist/services/azure-store.js";
import { publish } from "../../packages/tables/dist/index.js";
import { readTable, stagedJob, writeTable } from "../../packages/tables/test/delta-jobs.js";
import { fanfold, jobs, tempFolder } from "../harness/fanfold-process.js";
import { bucket, testCloud } from "./cloud-suite.js";
import { account, accountKey, azurite, type Emulator, isInstalled, startAzurite } from "./emulators.js";

let emulator: Emulator;
const endpointAt = (url: string): string => `${url}/${account}`;

const ask = pythonAnswers<object, never>(`
import base64, datetime, os, pyarrow as pa
from azure.storage.blob import *
from deltalake import DeltaTable, QueryBuilder, write_deltalake
def answer(request):
    service = BlobServiceClient(request["endpoint"], {"account_name": request["account"], "account_key": request["accountKey"]})
    options = {"account_name": request["account"], "account_key": request["accountKey"], "use_emulator": "true"}
    os.environ["AZURITE_BLOB_STORAGE_URL"] = request["endpoint"].rpartition("/")[0]
    scope = {**globals(), **request, "service": service, "lake": service.get_container_client("${bucket}"), "options": options}
    exec(request["code"], scope)
    return scope.get("result")
`);
const python = (code: string, more: object = {}) =>
  ask({ code, account, accountKey, endpoint: endpointAt(emulator.url), ...more });
const objects = (prefix: string): Promise<Record<string, string>> =>
  python(
    `result = {blob.name: lake.download_blob(blob.name).readall().decode("utf8", "replace") if blob.size else "" for blob in lake.list_blobs(prefix, include=["uncommittedblobs"])}`,
    { prefix },
  );

async function useVariables(variables: Record<string, string>): Promise<void> {
  const all = {
    AZURE_STORAGE_ACCOUNT: account,
    AZURE_STORAGE_SERVICE_ENDPOINT: endpointAt(emulator.url),
    ...variables,
  };
  useAccess("az", await findAzureAccess(all));
}

const sasOf = (permission: string, hours = 1): Promise<string> =>
  python(
    `result = generate_container_sas(account, "${bucket}", accountKey, permission=permission, expiry=datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(hours=hours))`,
    { permission, hours },
  );

describe.skipIf(!isInstalled(azurite) || !hasPython(["azure.storage.blob", "deltalake"], "Azure"))(
  "on Azure",
  () => {
    beforeAll(async () => {
      emulator = await startAzurite();
      const text = `AccountName=${account};AccountKey=${accountKey};BlobEndpoint=${endpointAt(emulator.url)};`;
      vi.stubEnv("AZURE_STORAGE_CONNECTION_STRING", text);
      await python("lake.create_container()");
    });
    afterAll(async () => {
      vi.unstubAllEnvs();
      await emulator?.stop();
    });

    testCloud({
      definition: azure,
      paged: new AzureStore(bucket, 2),
      secret: accountKey,
      url: () => emulator.url,
      reachAt: (url) => useAccess("az", { account, key: accountKey, endpoint: endpointAt(url) }),
      objects,
      put: (key, bytes, encoding) =>
        python(
          "lake.upload_blob(key, base64.b64decode(data), content_settings=ContentSettings(content_encoding=encoding))",
          {
            key,
            data: Buffer.from(bytes).toString("base64"),
            encoding: encoding ?? null,
          },
        ),
    });

    it("deltalake and jobs write one table at the same time, under both names of its path", async () => {
      const table = delta({ fields: { id: "int32" } }) as never;
      const paths = [`az://${bucket}/shared`, `abfss://${bucket}@${account}.dfs.core.windows.net/shared`];
      await writeTable(paths[0]!, table, [{ id: 0 }]);
      const theirs = python(
        `for id in range(1, 5): write_deltalake(path, pa.Table.from_pylist([{"id": id}], pa.schema([("id", pa.int32(), False)])), mode="append", storage_options=options)`,
        { path: paths[0] },
      );
      for (const id of [5, 6, 7, 8]) await writeTable(paths[id % 2]!, table, [{ id }], { mode: "append" });
      await theirs;
      const ids = [0, 1, 2, 3, 4, 5, 6, 7, 8];
      const query = `result = sorted(pa.table(QueryBuilder().register("t", DeltaTable(path, storage_options=options)).execute("select id from t").read_all())["id"].to_pylist())`;
      expect(await python(query, { path: paths[0] })).toEqual(ids);
      expect(((await readTable(paths[1]!, table)) as { id: number }[]).map(({ id }) => id).sort()).toEqual(
        ids,
      );
    });

    it("removes a blob with its snapshots, and takes no folder for a file", async () => {
      await python(
        'lake.upload_blob("marked/a/b", b"b").create_snapshot(); lake.upload_blob("marked/a", b"", metadata={"HDI_IsFolder": "True"})',
      );
      const store = new AzureStore(bucket);
      await store.remove("marked/a/b");
      expect([(await store.list("marked/").next()).value, await store.find("marked/a")]).toEqual([
        [],
        undefined,
      ]);
    });

    it("writes no name that ends with a dot, and leaves no directories of a job", async () => {
      const [out, rows] = [
        `az://${bucket}/dots`,
        ["etc", "etc.", "etc..."].map((word, id) => ({ id, word })),
      ];
      const table = delta({ fields: { id: "int32", word: "string" }, partitionBy: ["word"] }) as never;
      const request = await stagedJob(out, table, rows);
      // Azurite has no hierarchical namespace, which would make these.
      await python(
        `for end in ["", "/values"]: lake.upload_blob("dots/.fanfold-${request.jobId}" + end, b"", metadata={"hdi_isfolder": "true"})`,
      );
      await publish(request as never);
      expect(Object.keys(await objects("dots/")).filter((key) => /\.\/|\/\./.test(key))).toEqual([]);
      const query = `result = pa.table(QueryBuilder().register("t", DeltaTable(path, storage_options=options)).execute("select * from t order by id").read_all()).to_pylist()`;
      expect(await python(query, { path: out })).toEqual(rows);
      await expect(new AzureStore(bucket).beginUpload("dots/etc.", "job")).rejects.toThrow("drops the dot");
    });

    it("a job runs with a SAS token, on a path with the account", async () => {
      const [sas, root] = [await sasOf("racwdl"), `abfss://${bucket}@${account}.dfs.core.windows.net/sas`];
      await python('lake.upload_blob("sas/in/a.txt", b"a a")');
      const env = {
        AZURE_STORAGE_CONNECTION_STRING: `BlobEndpoint=${endpointAt(emulator.url)};SharedAccessSignature=${sas}`,
      };
      const args = [
        "run",
        join(jobs, "word-count.ts"),
        `${root}/in/*.txt`,
        "--out",
        `${root}/out`,
        "--workers",
        "1",
      ];
      const { exitCode, stderr } = await fanfold(args, { env, cwd: tempFolder() });
      expect(exitCode, stderr).toBe(0);
      expect(Object.values(await objects("sas/out/part-")).join("")).toBe("a\t2\n");
    });

    it("says why it is refused, without the credentials", async () => {
      const { store } = await outputStoreOf(`az://${bucket}`);
      const refusal = async (variables: Record<string, string>): Promise<string> => {
        await useVariables(variables);
        const message = await store
          .write("refused", Buffer.from("a"))
          .then(String, (error: Error) => error.message);
        for (const secret of Object.values(variables)) expect(message).not.toContain(secret.slice(-20));
        return message;
      };
      expect(await refusal({ AZURE_STORAGE_KEY: Buffer.alloc(64, 1).toString("base64") })).toMatch(
        /credentials|key is wrong/,
      );
      expect(await refusal({ AZURE_STORAGE_SAS_TOKEN: `?${await sasOf("rl")}` })).toMatch(/do not allow it/);
      expect(await refusal({ AZURE_STORAGE_SAS_TOKEN: await sasOf("racwdl", -1) })).toMatch(
        /credentials|has expired/,
      );
      expect(await refusal({})).toMatch(/no credentials for Azure/);
      expect(await objects("refused")).toEqual({});
    });

    it("reads a public container without credentials, and no other", async () => {
      await python('service.create_container("open", public_access="container").upload_blob("a", b"text")');
      await useVariables({});
      const { version } = (await azure.open("open").find("a"))!;
      expect(String(await azure.open("open").read("a", { start: 1, end: 4, version }))).toBe("ext");
      await expect(azure.open(bucket).find("a")).rejects.toThrow(
        /not public.*AZURE_STORAGE_CONNECTION_STRING/,
      );
    });
  },
);
