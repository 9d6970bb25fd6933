import { deepStrictEqual } from "node:assert";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ObjectId } from "bson";
import dayjs from "dayjs";
import { Decimal } from "decimal.js";
import {
  countDistinct,
  csv,
  delta,
  from,
  jsonLines,
  lag,
  parquet,
  type Rows,
  type SaveOptions,
  sum,
} from "fanfold";
import mongoose from "mongoose";
import { DataTypes, Model, Sequelize } from "sequelize";
import { afterAll, describe, expect, it, vi } from "vitest";

// biome-ignore lint/suspicious/noExplicitAny: the same steps run on rows of several classes
type AnyRow = Record<string, any>;

const dir = mkdtempSync(join(tmpdir(), "fanfold-instances-"));
afterAll(() => rmSync(dir, { recursive: true }));
let files = 0;
const fresh = (end = ""): string => join(dir, `${files++}${end}`);

async function saved(rows: Rows<unknown>, end = ".jsonl", options: SaveOptions = {}): Promise<unknown[]> {
  const path = fresh(end);
  expect((await rows.save(path, options)).warnings).toEqual([]);
  return await from(path).toArray();
}

// Models are only built, so it never connects.
const sequelize = new Sequelize({ dialect: "mysql", host: "127.0.0.1" });
class Sailor extends Model {
  override toJSON(): object {
    const { pin: _, ...shown } = super.toJSON();
    return shown;
  }
}
Sailor.init({ name: DataTypes.STRING, pin: DataTypes.STRING }, { sequelize, timestamps: false });
const Boat = sequelize.define("boat", { knots: DataTypes.INTEGER }, { timestamps: false });

class Open {
  id = 7;
  name = "Ida";
  pin = "secret";
  toJSON(): object {
    return { id: this.id, name: this.name };
  }
}
class Closed {
  #state = new Open();
  get id() {
    return this.#state.id;
  }
  get name() {
    return this.#state.name;
  }
  get pin() {
    return this.#state.pin;
  }
  toJSON(): object {
    return this.#state.toJSON();
  }
}

const ida = { id: 7, name: "Ida" };
const boats = from<AnyRow>([{ id: 7, knots: 9 }]);
const steps: [string, (rows: Rows<AnyRow>) => Rows<AnyRow>, object][] = [
  ["no step", (rows) => rows, ida],
  ["withFields and a sort", (rows) => rows.withFields({ n: () => 2 }).orderBy("name"), { ...ida, n: 2 }],
  ["drop", (rows) => rows.drop("id"), { name: "Ida" }],
  ["rename", (rows) => rows.rename({ id: "key" }), { key: 7, name: "Ida" }],
  [
    "a limit and a change",
    (rows) => rows.limit(1).map((row) => Object.assign(row, { id: 8 })),
    { ...ida, id: 8 },
  ],
  ["a join", (rows) => rows.joinOn(boats.broadcast(), "id"), { ...ida, knots: 9 }],
  ["a broadcast", (rows) => boats.joinOn(rows.broadcast(), "id"), { ...ida, knots: 9 }],
  [
    "a join of models",
    (rows) => rows.joinOn(from<AnyRow>([Boat.build({ id: 7, knots: 9 })]), "id"),
    { ...ida, knots: 9 },
  ],
  ["a window", (rows) => rows.window({ order: "id" }, { last: lag("id") }).drop("last"), ida],
  ["distinct", (rows) => rows.union(rows).distinct(), ida],
  ["an async step", (rows) => rows.mapAsync("same", async (row) => row), ida],
];

describe.each<[string, AnyRow]>([
  ["own fields", new Open()],
  ["private fields", new Closed()],
  ["a model", Sailor.build({ ...ida, pin: "secret" })],
])("a row with %s", (_, row) => {
  it.each(steps)("is plain after %s", async (name, step, expected) => {
    const rows = step(from([row]).filter(({ pin }) => pin === "secret"));
    for (const options of [{}, { skipBadRecords: 1 }]) {
      expect(await saved(rows, ".jsonl", options)).toEqual([expected]);
      if (name === "no step") continue;
      deepStrictEqual(await rows.toArray(options), [expected]);
      await expect(rows.filter(({ pin }) => pin === "secret").toArray(options)).rejects.toThrow('"pin"');
    }
  });

  it("stops a step that names its hidden field, unless an earlier one has kept it", async () => {
    const rows = from([row]);
    for (const named of [
      rows.orderBy("pin"),
      rows.drop("pin"),
      rows.rename({ pin: "code" }),
      rows.distinctOn("pin"),
      rows.limit(1).select("pin"),
      rows.limit(1).groupBy("pin", { ids: sum("id") }),
    ])
      await expect(named.toArray()).rejects.toThrow('"pin" is a getter or a hidden field');
    for (const kept of [rows.withFields({ pin: ({ pin }) => pin }), rows.select("id", "name", "pin")])
      expect(await saved((kept as Rows<AnyRow>).orderBy("pin"))).toEqual([{ ...ida, pin: "secret" }]);
  });

  it("is saved alike in all formats, and as a field", async () => {
    for (const end of [".csv", ".tsv", ".json", ".parquet", ".arrow"])
      expect(await saved(from([row]), end)).toEqual([ida]);
    expect(await saved(from([{ crew: [row] }]).limit(1))).toEqual([{ crew: [ida] }]);
    const [sized, table] = [fresh(), fresh()];
    await from([row]).save(sized, jsonLines(), { rowsPerFile: 1 });
    await from([row]).save(table, delta({ fields: { id: "int32", name: "string" }, upsert: "id" }));
    for (const path of [sized, table]) expect(await from(path).toArray()).toEqual([ida]);
    expect(
      await from([row])
        .limit(1)
        .groupBy("name", { id: sum(({ id }) => Number(id)) })
        .toArray(),
    ).toEqual([ida]);
  });

  it("stops a writer that declares its hidden field", async () => {
    const writer = csv({ columns: ["id", "pin"] });
    for (const rows of [from([row]), from([row]).limit(1)])
      await expect(rows.save(fresh(".csv"), writer)).rejects.toThrow('"pin"');
  });
});

it("stores a document of Mongoose, and saves later edits, also of a path that was not set", async () => {
  const schema = new mongoose.Schema(
    { town: String, cards: [{ _id: false, n: Number }] },
    { autoCreate: false, autoIndex: false },
  );
  const [Guest, _id] = [mongoose.model("guest", schema), "ab".repeat(12)];
  const rows = from<AnyRow>([new Guest({ _id, cards: [{ n: 1 }] })])
    .limit(1)
    .map((row) => {
      row["town"] ??= "Ulm";
      row["cards"].push({ n: 2 });
      return row;
    });
  expect(await saved(rows)).toEqual([{ _id, town: "Ulm", cards: [{ n: 1 }, { n: 2 }] }]);
});

it("takes the own fields of an instance without toJSON(), and stops at its getter", async () => {
  class Point {
    x = 2;
  }
  class Square extends Point {
    get area() {
      return this.x ** 2;
    }
  }
  deepStrictEqual(await from([new Point(), new Square()]).orderBy("x").toArray(), [{ x: 2 }, { x: 2 }]);
  const nested = from([{ shape: new Square() }]).limit(1);
  await expect(nested.map(({ shape }) => shape.area).toArray()).rejects.toThrow('"area"');
});

it("does not merge rows that differ only in lost private fields", async () => {
  class Fare {
    #cents = Math.random();
    get cents() {
      return this.#cents;
    }
  }
  await expect(from([new Fare(), new Fare()]).distinct().toArray()).rejects.toThrow("private fields");
});

it("stores a model with its associations", async () => {
  const include = Boat.hasMany(Sailor, { as: "crew" });
  const boat = Boat.build({ id: 1, crew: [ida] }, { include });
  expect(await saved(from([boat]).limit(1))).toEqual([{ id: 1, crew: [ida] }]);
});

it.each([
  [new ObjectId("ab".repeat(12)), "String(row.value)"],
  [dayjs(0), "row.value.toDate()"],
  [new Decimal("0.1"), "String(row.value)"],
])("saves %s as JSON does, and says how to store it", async (value, conversion) => {
  const [rows, path] = [from([{ id: 7, value }]), fresh(".jsonl")];
  await rows.save(path);
  expect(readFileSync(path, "utf8")).toBe(`${JSON.stringify({ id: 7, value })}\n`);
  expect((await rows.toArray({ skipBadRecords: 1 }))[0]!.value).toBe(value);
  for (const stored of [
    rows.limit(1),
    rows.joinOn(boats, "id", "full"),
    rows.select("id", "value").joinOn(boats.select("id"), "id", "full"),
  ]) {
    const message = await stored.toArray().catch(String);
    expect(message).toContain(`an instance of ${value.constructor.name}, found at .value`);
    expect(message).toContain(conversion);
  }
});

it("keys a cached call by the own fields", async () => {
  const shape = (factor: number): AnyRow =>
    new (class {
      size = 2;
      get area() {
        return factor * this.size;
      }
    })();
  const [call, cacheDir] = [vi.fn((n: number) => n), fresh()];
  const run = (rows: AnyRow[], name: string, f: (row: AnyRow) => unknown) =>
    from(rows)
      .withFields({ n: () => 1 })
      .mapAsync(name, f, { cache: { version: "1" } })
      .toArray({ cacheDir });
  for (const row of [{ size: 2 }, shape(3)]) await run([row], "size", ({ size }) => call(size));
  expect(call).toHaveBeenCalledOnce();
});

it("keeps a computed field that is named toJSON", async () => {
  class Shelf {
    row = 4;
    toJSON() {
      return { row: this.row };
    }
  }
  const rows = from([new Shelf()]).withFields({ toJSON: () => "yes" });
  expect(await rows.orderBy("row").toArray()).toEqual([{ row: 4, toJSON: "yes" }]);
});

it("gives rows that are strictly equal to plain ones, and that still hide their fields in a later run", async () => {
  const rows = await from([new Open()])
    .withFields({ n: () => 2 })
    .toArray();
  deepStrictEqual(rows, [{ ...ida, n: 2 }]);
  expect(
    await saved(
      from(rows)
        .withFields({ n: () => 3 })
        .orderBy("id"),
    ),
  ).toEqual([{ ...ida, n: 3 }]);
});

describe("a toJSON() that formats", () => {
  class Berth {
    gateCode = "4711";
    metres = 9.5;
    owner = { name: "Ida", pin: "secret" };
    toJSON() {
      return { gate_code: this.gateCode, metres: `${this.metres} m`, owner: { name: this.owner.name } };
    }
  }
  const berths = from([new Berth()]);

  it("holds for select and for later edits", async () => {
    expect(await saved(berths.select("owner"))).toEqual([{ owner: { name: "Ida" } }]);
    const edited = berths.limit(1).map((row) => Object.assign(row, { owner: { ...row.owner, name: "Bo" } }));
    expect(await saved(edited)).toEqual([{ gate_code: "4711", metres: "9.5 m", owner: { name: "Bo" } }]);
  });

  it("stops a withFields that copies a hidden part, and no other", async () => {
    const copied = berths.withFields({ owner: ({ owner }) => ({ ...owner, name: "Bo" }) });
    await expect(copied.toArray()).rejects.toThrow('replaces the field "owner"');
    const own = berths.withFields({ owner: () => ({ name: "Bo" }), metres: ({ metres }) => metres });
    expect(await saved(own)).toEqual([{ gate_code: "4711", metres: 9.5, owner: { name: "Bo" } }]);
  });

  it.each([
    ["number", 9.5],
    ["string", "9.5 m"],
  ] as const)("gives a column of type %s the value that fits", async (type, metres) => {
    const path = fresh(".parquet");
    await berths.save(path, parquet({ fields: { metres: type } }));
    expect(await from(path).toArray()).toEqual([{ metres }]);
  });
});

it.each([false, true])(
  "finds the results that are cached for the own fields; pipelined: %s",
  async (isPipelined) => {
    class Hull {
      feet = 0;
      get metres() {
        return this.feet * 0.3;
      }
    }
    const [called, cacheDir] = [[] as number[], fresh()];
    const run = (rows: { feet: number }[]) =>
      (isPipelined ? from(rows).pipelined() : from(rows))
        .mapBatches("rate", async (batch) => batch.map(({ feet }) => called.push(feet) && -feet), {
          size: 2,
          cache: { version: "1" },
        })
        .toArray({ cacheDir });
    const rows = [1, 2, 3, 4, 5, 6].map((feet) => ({ feet }));
    await run(rows.slice(0, 4));
    for (const _ of [1, 2])
      expect(await run(rows.map((row) => Object.assign(new Hull(), row)))).toEqual(
        rows.map(({ feet }) => -feet),
      );
    expect(called.sort()).toEqual([1, 2, 3, 4, 5, 6]);
  },
);

it("warns if private state shows only in a toString()", async () => {
  class Ticket {
    #number = Math.random();
    toString() {
      return this.#number < 2 ? "valid" : "void";
    }
  }
  const rows = from([1, 2].map(() => ({ ticket: new Ticket() })));
  for (const chain of [rows.split({ some: 0.5 }).some, rows.groupBy([], { n: countDistinct("ticket") })]) {
    const onWarning = vi.fn();
    await chain.toArray({ onWarning, failOnWarnings: false });
    expect(onWarning).toHaveBeenCalledWith(expect.stringContaining("instance of Ticket"));
  }
});

it("keeps the edits of a model with associations in their branch", async () => {
  const include = Boat.hasMany(Sailor, { as: "guests" });
  const boats = () => from<AnyRow>([Boat.build({ id: 1, knots: 9, guests: [ida] }, { include })]).drop("id");
  const edit = (rows: Rows<AnyRow>) =>
    rows.map((row) => {
      row["guests"][0].name += "!";
      return Object.assign(row, { knots: 8 });
    });
  const [one, both] = [boats(), boats()];
  expect(await saved(edit(one).union(one))).toEqual(
    expect.arrayContaining([
      { knots: 8, guests: [{ id: 7, name: "Ida!" }] },
      { knots: 9, guests: [ida] },
    ]),
  );
  const once = { knots: 8, guests: [{ id: 7, name: "Ida!" }] };
  expect(await saved(edit(both).union(edit(both)))).toEqual([once, once]);
});
