import { inStoreRun } from "@fanfold/stores";
import { expect, it, onTestFinished, vi } from "vitest";
import { grantFor } from "../../stores/src/services/granted-access.js";
import { VendedAccess } from "../src/catalog/vended-access.js";

it("renews a table's credentials before they expire, and gives them to no other table or run", async () => {
  vi.useFakeTimers({ toFake: ["Date"] });
  onTestFinished(() => void vi.useRealTimers());
  let loads = 0;
  const access = new VendedAccess(async () => ({
    metadata: { location: "s3://lake/orders" },
    config: {
      "s3.access-key-id": `key ${++loads}`,
      "s3.secret-access-key": "secret",
      "s3.session-token-expires-at-ms": String(Date.now() + 60 * 60_000),
    },
  }));
  const keyFor = async (path: string) => (await grantFor("lake", path))?.accessKeyId;
  await inStoreRun(async () => {
    await access.grant();
    const keys = [];
    for (const minutes of [0, 50, 8, 1]) {
      vi.setSystemTime(Date.now() + minutes * 60_000);
      keys.push(await keyFor("orders/data/a.parquet"));
    }
    expect(keys).toEqual(["key 1", "key 1", "key 2", "key 2"]);
    expect(await keyFor("orders_old/data/a.parquet")).toBeUndefined();
  });
  expect(await inStoreRun(() => keyFor("orders/data/a.parquet"))).toBeUndefined();
});
