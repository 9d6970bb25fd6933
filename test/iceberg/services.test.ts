/** The ways of Glue, Polaris and Nessie, on a mock before the real catalog. It follows their source code and their users' reports. */
// @module-tag breadth
import { from } from "fanfold";
import { iceberg } from "fanfold/iceberg";
import { beforeEach, describe, expect, it, vi } from "vitest";
import { tempFolder } from "../harness/fanfold-process.js";
import { expectFailure, Project, warningsOf } from "../loading/project.js";
import { proxyFor, refusal, withVariables } from "./catalog-proxy.js";
import { canTestPyiceberg } from "./oracles.js";
import { testCatalog } from "./test-catalog.js";

const fields = { id: "int32" } as const;

describe.skipIf(!canTestPyiceberg())("a catalog", () => {
  const oracles = testCatalog("a disk");
  let [tables, table] = [0, ""];
  beforeEach(() => {
    table = `shop.t${++tables}`;
  });
  const write = () => from([{ id: 1 }]).save(iceberg({ table, fields }), { mode: "append" });
  const read = () => from(iceberg({ table, fields })).toArray();
  const python = (code: string, values = {}) => oracles.pyiceberg.python(code, { name: table, ...values });

  it("that chooses no location gets one below the namespace's", async () => {
    const folder = tempFolder();
    let properties = {};
    await proxyFor(oracles.catalog.url, async ({ path, body }, forward) => {
      if (path.endsWith("/shop")) return { status: 200, body: JSON.stringify({ properties }) };
      const lacks = path.endsWith("/tables") && JSON.parse(body).location === undefined;
      return lacks ? refusal(400, "Location information cannot be null") : forward();
    });
    await expectFailure(write(), "OUTPUT_UNWRITABLE", "Give the namespace shop a location");
    properties = { location: `${folder}/` };
    await write();
    expect(await python("result = catalog.load_table(name).location()")).toBe(`${folder}/t${tables}`);
  });

  it("that cannot vend credentials is not asked for them again, and gets the user's headers", async () => {
    let refused = 0;
    await proxyFor(oracles.catalog.url, async ({ headers }, forward) => {
      if (headers["polaris-realm"] !== "a: b") return refusal(404, "no such realm");
      if (headers["x-iceberg-access-delegation"] === undefined) return forward();
      refused += 1;
      return refusal(400, "no credentials are available");
    });
    withVariables({ ICEBERG_HEADERS: "X-Other: 1\ns3cret" });
    await expectFailure(read(), "USAGE", /^(?!.*s3cret).*Line 2 of ICEBERG_HEADERS/);
    vi.stubEnv("ICEBERG_HEADERS", "X-Other: 1\nPolaris-Realm: a: b\n");
    await write();
    refused = 0;
    expect([await read(), refused]).toEqual([[{ id: 1 }], 0]);
  });

  it("that shows only the current snapshot is named at the first run of newRows(), and when that fails", async () => {
    await write();
    await python(
      'catalog.load_table(name).transaction().set_properties({"nessie.catalog.content-id": "1"}).commit_transaction()',
    );
    await proxyFor(oracles.catalog.url, ({ method, path }, forward) =>
      forward(method === "GET" && path.endsWith(`/t${tables}`) ? `${path}?snapshots=refs` : path),
    );
    const project = new Project().save(`import { from } from "fanfold";
      import { iceberg } from "fanfold/iceberg";
      export default from(newRows(iceberg({ table: "${table}", fields: { id: "int32" } })));`);
    expect(warningsOf(await project.run({ inputs: [] }))).toMatch(/is in Nessie/);
    await write();
    await write();
    await expectFailure(project.run({ inputs: [] }), "INPUT_CHANGED", /is in Nessie.*Read the whole table/);
  });
});
