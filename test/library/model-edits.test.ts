/** Random steps and edits on real models. A plain loop makes the same edits on the models themselves, and calls `toJSON()` last. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { from, type Rows, rowNumber } from "fanfold";
import * as fc from "fast-check";
import mongoose from "mongoose";
import { DataTypes, Model, Sequelize } from "sequelize";
import { expect } from "vitest";
import { tempFolder } from "../harness/fanfold-process.js";
import { sweep } from "../sweeps.js";
import { itEach } from "../tags.js";

// biome-ignore lint/suspicious/noExplicitAny: the same edits run on rows of several classes
type Row = any;

const dataOf = (no: number) => ({
  no,
  fullName: `Ida ${no}`,
  token: "secret",
  born: new Date(no * 1e9),
  tags: ["b", "a"],
  home: { town: "Ulm", zip: 89_073, code: "secret", spot: { x: no } },
  cards: [1, 2].map((n) => ({ n, code: "secret" })),
});

function withoutSecrets({ token: _, ...row }: Row): object {
  const open = ({ code: _, ...rest }: Row) => rest;
  return { ...row, home: row.home && open(row.home), cards: row.cards.map(open) };
}

// Models are only built, so neither library connects.
const sequelize = new Sequelize({ dialect: "mysql", host: "127.0.0.1" });

function sequelizeModel(more: object = {}): (data: Row) => Row {
  class Guest extends Model {
    override toJSON(): object {
      return withoutSecrets(super.toJSON());
    }
  }
  const { INTEGER, STRING, DATE, JSON: ANY } = DataTypes;
  const columns = {
    no: INTEGER,
    fullName: STRING,
    token: STRING,
    born: DATE,
    tags: ANY,
    home: ANY,
    cards: ANY,
  };
  Guest.init({ ...columns, ...more }, { sequelize, timestamps: false });
  return (data) => Guest.build(data);
}

function mongooseModel(name: string, nested: Row): (data: Row) => Row {
  const fields = { no: Number, fullName: String, token: String, born: Date, tags: [String], ...nested };
  const options = {
    autoCreate: false,
    autoIndex: false,
    minimize: false,
    toJSON: { transform: (_: Row, json: Row) => withoutSecrets(json) },
  };
  const Guest: Row = mongoose.model(name, new mongoose.Schema(fields, options));
  return (data) => new Guest({ _id: String(data.no).padStart(24, "0"), ...data });
}

function plainClass(toJson: (row: Row) => object): (data: Row) => Row {
  class Guest {
    toJSON(): object {
      return toJson(withoutSecrets(this));
    }
  }
  return (data) => Object.assign(new Guest(), data);
}

const subdocument = { _id: false, n: Number, code: String };
const greeting = {
  type: DataTypes.VIRTUAL,
  get(this: Row) {
    return `Dear ${this.fullName}`;
  },
};
/** With the fields about which the model may warn or refuse. */
const models: [name: string, make: (data: Row) => Row, unsure?: RegExp][] = [
  ["Sequelize", sequelizeModel()],
  ["Sequelize with a virtual column", sequelizeModel({ greeting }), /"greeting"/],
  ["Mongoose", mongooseModel("mixed", { home: {}, cards: [{}] })],
  [
    "Mongoose with subdocuments",
    mongooseModel("nested", {
      home: { town: String, zip: Number, code: String, spot: {} },
      cards: [subdocument],
    }),
    /"(home|cards)" could not be stored|cannot be stored.* at \.cards.*toJSON/,
  ],
  ["a class", plainClass((row) => row)],
  ["a class that copies", plainClass((row) => JSON.parse(JSON.stringify(row)))],
  ["a class with snake case", plainClass(({ fullName, ...row }) => ({ ...row, full_name: fullName }))],
  [
    "a class that computes",
    plainClass((row) => ({ ...row, born: row.born.getTime(), size: row.tags.length })),
    /"(born|size)"/,
  ],
];

const edits: Record<string, (row: Row) => unknown> = {
  name: (row) => Object.assign(row, { fullName: `${row.fullName}!` }),
  token: (row) => Object.assign(row, { token: "new secret" }),
  date: (row) => Object.assign(row, { born: new Date(row.born.getTime() + 5) }),
  year: (row) => row.born.setUTCFullYear(2001),
  push: (row) => row.tags.push("c"),
  sort: (row) => row.tags.sort(),
  list: (row) => Object.assign(row, { tags: ["z"] }),
  town: (row) => Object.assign(row.home, { town: `${row.home.town}!` }),
  deep: (row) => Object.assign(row.home.spot, { x: row.home.spot.x + 1, y: [1] }),
  delete: (row) => delete row.home.zip,
  move: (row) => Object.assign(row, { home: { town: "Graz", code: row.home.code, spot: { x: 9 } } }),
  card: (row) => Object.assign(row.cards[0], { n: row.cards[0].n + 10 }),
  "new card": (row) => row.cards.unshift({ n: 7, code: "secret" }),
  "last card": (row) => Object.assign(row, { cards: row.cards.slice(-1) }),
};

/** Those that add a field give it the value 1. */
const steps: Record<string, (rows: Rows<Row>, added: string) => Rows<Row>> = {
  "+withFields": (rows, added) => rows.withFields({ [added]: (): number => 1 }),
  "+window": (rows, added) => rows.window({ by: "no", order: "no" }, { [added]: rowNumber() }),
  "+join": (rows, added) => rows.joinOn(from<Row>([1, 2].map((no) => ({ no, [added]: 1 }))), "no"),
  "+right side": (rows, added) => from<Row>([1, 2].map((no) => ({ no, [added]: 1 }))).joinOn(rows, "no"),
  limit: (rows) => rows.limit(5),
  orderBy: (rows) => rows.orderBy("-no"),
  distinctOn: (rows) => rows.distinctOn("no"),
  rename: (rows) => (rows.rename({ home: "place" }) as Rows<Row>).rename({ place: "home" }),
  mapAsync: (rows, name) => rows.mapAsync(name, async (row) => row),
  "a helper's edit in another branch": (rows) => {
    const copied = rows.withFields({ no: ({ no }) => no });
    return copied.filter((row) => !(edits["name"]!(row) && edits["list"]!(row))).union(copied);
  },
  "an edit in another branch": (rows) => {
    const stored = rows.limit(5);
    return stored.filter((row) => row.tags.push("other") < 0).union(stored);
  },
};

itEach(models, (model) => model !== "Sequelize")(
  "saves what a plain loop does, or names the field: %s",
  async (_name, make, unsure) => {
    const path = join(tempFolder(), "guests.jsonl");
    const action = fc.oneof(fc.constantFrom(...Object.keys(edits)), fc.constantFrom(...Object.keys(steps)));
    const property = fc.property(
      fc.array(action, { maxLength: 7 }),
      fc.boolean(),
      async (actions, dropsName) => {
        const [own, added] = [[1, 2].map(dataOf).map(make), {} as Record<string, number>];
        let rows = from<Row>([1, 2].map(dataOf).map(make));
        for (const [n, name] of actions.entries()) {
          const edit = edits[name];
          if (edit !== undefined) own.forEach(edit);
          if (name.startsWith("+")) added[`added${n}`] = 1;
          rows = edit ? rows.map((row) => [edit(row), row][1]) : steps[name]!(rows, `added${n}`);
        }
        const dropped = dropsName && { fullName: undefined, full_name: undefined };
        const expected = own.map((row) =>
          JSON.parse(JSON.stringify({ ...row.toJSON(), ...added, ...dropped })),
        );
        const saving = (dropsName ? rows.drop("fullName") : rows).save(path, { force: true, onWarning() {} });
        const { warnings, refusal } = await saving.then(
          ({ warnings }) => ({ warnings, refusal: undefined }),
          (error: Error) => ({ warnings: [error.message], refusal: error }),
        );
        expect(
          warnings.filter((text) => !unsure?.test(text) && !text.includes("put the limit before it")),
        ).toEqual([]);
        if (refusal !== undefined) return void expect(refusal.message).toContain("not be stored");
        const text = readFileSync(path, "utf8");
        expect(text).not.toContain("secret");
        if (dropsName && warnings.length === 0) expect(text).not.toContain("Ida");
        const saved: Row[] = JSON.parse(`[${text.trim().replaceAll("\n", ",")}]`).sort(
          (a: Row, b: Row) => a.no - b.no,
        );
        const unnamed = (row: Row) =>
          Object.fromEntries(
            Object.entries(row).filter(
              ([name]) => !warnings.some((each) => new RegExp(`(computed|formatted) "${name}"`).test(each)),
            ),
          );
        expect(saved.map(unnamed)).toEqual(expected.map(unnamed));
      },
    );
    await fc.assert(property, {
      numRuns: sweep({ sample: 60, full: 1_000 }),
      examples: [
        [["+withFields", "year", "limit", "date"], false],
        [["+withFields", "last card", "orderBy"], false],
      ],
    });
  },
);
