/**
 * Generates tables. Each has only a few of the types and awkward values, because one unusual column can turn a fast
 * path off and so hide its fault (Groce et al., "Swarm Testing", 2012).
 */
import { Decimal } from "fanfold";
import type { Draws } from "./draws.js";
import { compare, type Row } from "./plain-values.js";

interface ColumnType {
  /** The source text of its declaration. */
  readonly code: string;
  /** The share of tables that may have it. */
  readonly share: number;
  readonly isNested?: boolean;
  usual(n: number): unknown;
  readonly awkward: readonly unknown[];
}

export interface Column {
  readonly name: string;
  readonly type: ColumnType;
  readonly isOptional: boolean;
}

export interface Table {
  readonly columns: readonly Column[];
  readonly rows: readonly Row[];
}

const dayMs = 86_400_000;
const texts = [
  ...[
    "",
    " a",
    "a b",
    "a,b",
    'a "b"',
    "a\nb",
    "a\tb",
    "a\\b",
    "a\u0000",
    "a\u0001",
    "it's",
    "null",
    "007",
    "1",
    "__proto__",
  ],
  ...["é", "ÿz", "日本", "한", "\uff5e", "\uff5ez", "😀", "😀z", "{]"],
  ...[7, 8, 15, 16, 17, 32, 64, 128, 256, 1100].map((length) => "x".repeat(length)),
];

const types: readonly ColumnType[] = [
  {
    code: '"string"',
    share: 0.85,
    usual: (n) => `${n % 5 === 4 ? "ü" : "w"}${n.toString(36)}`,
    awkward: texts,
  },
  {
    code: '"int32"',
    share: 0.6,
    usual: (n) => n - 2,
    awkward: [0, -1, 127, 128, 65_536, 2 ** 31 - 1, -(2 ** 31)],
  },
  {
    code: '"number"',
    share: 0.6,
    usual: (n) => (n - 3) / 10,
    awkward: [
      0,
      -0,
      1 / 3,
      1e-7,
      2 ** 31,
      2 ** 53 - 1,
      1e21,
      -1e21,
      1.5e100,
      ...Array(4).fill(Number.NaN),
      Infinity,
      -Infinity,
    ],
  },
  { code: '"boolean"', share: 0.3, usual: (n) => n % 2 === 0, awkward: [] },
  {
    code: '"bigint"',
    share: 0.2,
    usual: BigInt,
    awkward: [-1n, 2n ** 32n, 2n ** 53n + 1n, -(2n ** 53n) - 1n, 2n ** 63n - 1n, -(2n ** 63n)],
  },
  {
    code: '"date"',
    share: 0.12,
    usual: (n) => new Date((20_000 + n) * dayMs),
    awkward: [new Date(0), new Date(-dayMs)],
  },
  {
    code: '"timestamp"',
    share: 0.12,
    usual: (n) => new Date(1.7e12 + n * 1001),
    awkward: [new Date(0), new Date(-1)],
  },
  {
    code: "decimal(24, 2)",
    share: 0.12,
    usual: (n) => Decimal.from(`${n}.25`),
    awkward: ["0.00", "-0.01", "9.50", "12345678901234567.89"].map((text) => Decimal.from(text)),
  },
  {
    code: 'list("string")',
    share: 0.15,
    isNested: true,
    usual: (n) => [`t${n}`, "new"].slice(n % 2),
    awkward: [[], texts],
  },
  {
    code: 'struct({ a: "number?", b: "string", c: list("int32") })',
    share: 0.25,
    isNested: true,
    usual: (n) => ({ a: n, b: `s${n % 3}`, c: [n] }),
    awkward: [
      { b: "", c: [] },
      { a: 0.5, b: '}"é', c: [1, 2] },
    ],
  },
  {
    code: '"json"',
    share: 0.1,
    isNested: true,
    usual: (n) => ({ id: n }),
    awkward: [1, "1", true, [], [1, "a"], {}, { id: { deep: null } }],
  },
];

const awkwardNames = [
  "a b",
  "größe",
  "7",
  "a.b",
  "key",
  "value",
  "length",
  "constructor",
  "__proto__",
  "n".repeat(70),
];

/** The properties of a table that are not left to chance. */
export interface Shape {
  readonly isNested?: boolean;
  /** Matches the declarations of its only types. */
  readonly only?: RegExp;
  readonly isWide?: boolean;
  readonly optionalShare?: number;
  readonly rowsMin?: number;
}

export function drawTable(draws: Draws, shape: Shape = {}): Table {
  const {
    isNested,
    only,
    isWide = draws.chance(0.05),
    optionalShare = draws.one([0, 0, 0.3, 0.8]),
    rowsMin = 0,
  } = shape;
  const present = types.filter(
    (type) => only?.test(type.code) ?? draws.chance(isNested && type.isNested ? 0.8 : type.share),
  );
  const chosen = present.length === 0 ? types.slice(0, 2) : present;
  const more = Array.from({ length: isWide ? draws.one([28, 62, 70, 100]) : 1 + draws.below(3) }, () =>
    draws.one(chosen),
  );
  const count =
    !isWide && draws.chance(0.02) ? draws.one([1100, 4500]) : draws.one([1, 3, 8, 20, 20, 40, 70, 150]);
  const names = draws.chance(0.2) ? draws.shuffled(awkwardNames) : [];
  const columns = draws.shuffled([...chosen, ...more]).map((type, n) => ({
    name: names[n] ?? `c${n}`,
    type,
    // In JSON, `null` is a value of this type and not a missing one.
    isOptional: type.code !== '"json"' && draws.chance(optionalShare),
  }));
  return filled(columns, Math.max(count, rowsMin), draws);
}

/** One for each type, and one for many fields. */
export const unreadKinds: number = types.length + 1;

/** Returns the simplest table, with `shop` and `amount` in every row, and other fields of only one kind. */
export function tableBeside(kind: number, draws: Draws): Table {
  const others = kind < types.length ? [types[kind]!] : Array<ColumnType>(70).fill(types[1]!);
  const columns = [
    { name: "shop", type: types[0]!, isOptional: false },
    { name: "amount", type: draws.one(types.slice(1, 3)), isOptional: false },
    ...others.map((type, n) => ({ name: `c${n}`, type, isOptional: draws.chance(0.5) })),
  ];
  return filled(draws.shuffled(columns), 12, draws);
}

function filled(columns: readonly Column[], count: number, draws: Draws): Table {
  const cells = columns.map((column) => drawCells(column, count, draws));
  const rowAt = (row: number): Row =>
    Object.fromEntries(columns.map(({ name }, n) => [name, cells[n]![row]]));
  return { columns, rows: Array.from({ length: count }, (_, row) => rowAt(row)) };
}

function drawCells({ type, isOptional }: Column, count: number, draws: Draws): unknown[] {
  const awkward = draws.some(type.awkward, draws.one([0, 0.2, 0.6, 1]));
  if (awkward.length > 2 && draws.chance(0.3))
    awkward.splice(0, Infinity, draws.one(awkward), draws.one(awkward));
  const distinct = draws.one([2, 5, count, 10 * count]);
  const [awkwardShare, missingShare] = [draws.one([0.05, 0.4, 0.9]), isOptional ? draws.one([0.05, 0.5]) : 0];
  // Values that appear late find code that has settled on the first rows.
  const usualRows = draws.one([0, 0, Math.min(count / 2, 500)]);
  const cells = Array.from({ length: count }, (_, row) => {
    if (row >= usualRows && draws.chance(missingShare)) return undefined;
    const isAwkward = row >= usualRows && awkward.length > 0 && draws.chance(awkwardShare);
    return isAwkward ? draws.one(awkward) : type.usual(draws.below(distinct));
  });
  // Sorted values give files narrow statistics.
  return !type.isNested && draws.chance(0.4) ? cells.sort(compare) : cells;
}
