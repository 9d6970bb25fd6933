/** A catalog for the tests of one `describe`, with the namespace `shop`. Fanfold in this process and its children use it meanwhile. */
import { randomUUID } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, vi } from "vitest";
import { askS3 } from "../../packages/stores/src/services/s3-requests.js";
import { keys, sharedS3 } from "../../packages/stores/test/s3-server.js";
import { IcebergCatalog } from "../../scripts/iceberg/iceberg-catalog.js";
import { Pyiceberg, Spark } from "./oracles.js";

export interface TestCatalog {
  readonly catalog: IcebergCatalog;
  readonly spark: Spark;
  readonly pyiceberg: Pyiceberg;
}

/** The result is filled before the first test. */
export function testCatalog(place: "a disk" | "S3"): TestCatalog {
  const started: Partial<TestCatalog> = {};
  let dir: string;
  beforeAll(async () => {
    dir = mkdtempSync(join(tmpdir(), "fanfold-catalog-"));
    const bucket = `iceberg-${randomUUID()}`;
    const s3 = place === "S3" && {
      warehouse: `s3://${bucket}/lake`,
      s3: { ...(await sharedS3()), ...keys.writer },
    };
    const catalog = await IcebergCatalog.start({ dir, ...s3 });
    Object.assign(started, { catalog, spark: new Spark(catalog), pyiceberg: new Pyiceberg(catalog) });
    for (const [name, value] of Object.entries(catalog.env)) vi.stubEnv(name, value);
    if (s3) await askS3(bucket, { method: "PUT" });
    await catalog.createNamespace("shop");
  });
  afterAll(async () => {
    vi.unstubAllEnvs();
    await started.catalog?.stop();
    rmSync(dir, { recursive: true, force: true });
  });
  return started as TestCatalog;
}
