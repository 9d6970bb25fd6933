import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { inspect } from "node:util";
import { csv, delta, from } from "fanfold";
import { afterAll, expect, it } from "vitest";

const dir = mkdtempSync(join(tmpdir(), "fanfold-messages-"));
afterAll(() => rmSync(dir, { recursive: true }));
const rows = [{ isle: "Als" }];

it.each([csv(), delta({ fields: { isle: "string" } })])(
  "names options, and leaves a path alone",
  async (format) => {
    const out = join(dir, `${format.writer.kind} --force`);
    await from(rows).save(out, format);
    const message = String(await from(rows).save(out, format).catch(String));
    for (const part of [out, 'mode: "append"', "force: true"]) expect(message).toContain(part);
    expect(message.replace(out, "")).not.toMatch(/--|in a program/);
  },
);

it("prints the rows of csv() as their fields", async () => {
  const path = join(dir, "isles.csv");
  await from(rows).save(path);
  expect(inspect(await from(path, csv()).toArray())).toBe(inspect(rows));
});

it("a writer's refusal begins with the writer, and blames no function", async () => {
  const rows = from([{ day: new Date(1) }]);
  await expect(rows.save(new WritableStream(), csv({ fields: { day: "date" } }))).rejects.toThrow(
    /^csv\(\): the column "day"/,
  );
});
