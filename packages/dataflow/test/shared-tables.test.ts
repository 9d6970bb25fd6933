import { join, resolve } from "node:path";
import { expect, it } from "vitest";
import { sharedTable } from "../src/join/shared-tables.js";
import { WorkArea } from "../src/segment/work-area.js";

it("shares the table of a segment in memory within its run, but not with a later run at the same path", () => {
  const root = resolve("never-created");
  const path = join(root, "segment");
  const given = { slices: [{ path, start: 0, end: 3, order: 0 }], bytesMax: 100 };
  const tables = ["old", "new"].map((text) => {
    const area = new WorkArea(root, 100, () => undefined);
    area.segments.set(path, Buffer.from(text));
    const both = [text, "built again"].map((rows) => sharedTable(given as never, () => ({ rows }))!.rows);
    area.close();
    return both;
  });
  expect(tables).toEqual([
    ["old", "old"],
    ["new", "new"],
  ]);
});
