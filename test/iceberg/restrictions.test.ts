/** The restrictions of the REST specification, which a proxy adds to the real catalog's answers. */
import { from, newRows, saveAll } from "fanfold";
import { iceberg } from "fanfold/iceberg";
import { describe, expect, it } from "vitest";
import { tempFolder } from "../harness/fanfold-process.js";
import { expectFailure } from "../loading/project.js";
import { proxyFor } from "./catalog-proxy.js";
import { canTestPyiceberg } from "./oracles.js";
import { testCatalog } from "./test-catalog.js";

describe.skipIf(!canTestPyiceberg())("a table that its catalog restricts", () => {
  const oracles = testCatalog("a disk");

  it("is not read, but takes new rows; an empty restriction is none", async () => {
    let added = {};
    await proxyFor(oracles.catalog.url, async ({ method, path }, forward) => {
      const reply = await forward();
      if (method !== "GET" || !path.includes("/tables/") || reply.status !== 200) return reply;
      // Parsing would round the ids of snapshots. The later of two equal names counts.
      return {
        ...reply,
        body: reply.body.replace(/}\s*$/, JSON.stringify({ more: 1, ...added }).replace("{", ",")),
      };
    });
    const cards = iceberg({ table: "bank.cards", fields: { pin: "string" } });
    const append = () => from([{ pin: "1234" }]).save(cards, { mode: "append" });
    await append();
    const masks = { "required-column-projections": [{ "field-id": 1, action: "mask-alphanum" }] };
    const filter = { "required-row-filter": { type: "eq", term: "pin", value: "0000" } };
    for (const [more, named] of [
      [{ "read-restrictions": masks }, "read-restrictions (required-column-projections)"],
      [{ "read-restrictions": filter }, "read-restrictions (required-row-filter)"],
      [{ "read-restrictions": { "required-row-filter": false } }, "read-restrictions (required-row-filter)"],
      [{ config: { "scan-planning-mode": "server" } }, "scan-planning-mode: server"],
    ] as const) {
      added = more;
      const message = `bank.cards cannot be read: its catalog sets ${named}`;
      await expectFailure(from(cards).toArray(), "INPUT_UNSUPPORTED", message);
    }
    const load = saveAll(tempFolder(), { copy: from(newRows(cards)) }, { mode: "append", name: "copy" });
    await expectFailure(load, "INPUT_UNSUPPORTED", "scan-planning-mode");
    await append();
    added = {
      "read-restrictions": { "required-column-projections": [], "required-row-filter": true },
      config: { "scan-planning-mode": "client" },
    };
    expect(await from(cards).toArray()).toEqual([{ pin: "1234" }, { pin: "1234" }]);
  });
});
