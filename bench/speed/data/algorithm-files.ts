/** The inputs of `pnpm bench algorithms`. */
import { appendFileSync, existsSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Random } from "./random.js";

interface Table {
  readonly header?: string;
  readonly rows: number;
  line(random: Random, row: number, rows: number): string;
}

const syllables: readonly string[] = "an ber cla dor el fi gus han is jo kar lu mar nor ot pe".split(" ");
const listOf = <T>(length: number, make: (n: number) => T): T[] => Array.from({ length }, (_, n) => make(n));
const skewed = (random: Random, limit: number): number =>
  Math.floor(limit * (random.uint32() / 2 ** 32) ** 2);

const tables = {
  "points.csv": {
    header: "x,y",
    rows: 800_000,
    line: (random) => `${random.below(1e6) / 1e3},${random.below(1e6) / 1e3}`,
  },
  "zones.jsonl": {
    rows: 2_000,
    line(random, zone) {
      const [x, y] = [30 + random.below(940), 30 + random.below(940)];
      const ring = listOf(24, (n) => {
        const [radius, angle] = [10 + random.below(20), (n * Math.PI) / 12];
        return [x + radius * Math.cos(angle), y + radius * Math.sin(angle)];
      });
      return JSON.stringify({ zone, ring });
    },
  },
  "people.csv": {
    header: "id,zip,name",
    rows: 300_000,
    line: (random, id, rows) =>
      `${id},${random.below(rows / 60)},${listOf(6, () => syllables[random.below(16)]).join("")}`,
  },
  "vectors.jsonl": {
    rows: 150_000,
    // Sums of sixteenths are exact in any order, so the answers can be compared exactly.
    line: (random, id) => JSON.stringify({ id, vector: listOf(32, () => random.below(1_600) / 16) }),
  },
  "baskets.jsonl": {
    rows: 1_000_000,
    line: (random) =>
      JSON.stringify({
        shop: random.below(100),
        items: listOf(1 + random.below(10), () => `item-${skewed(random, 50_000)}`),
      }),
  },
  "purchases.csv": {
    header: "user,item",
    rows: 600_000,
    line: (random, _row, rows) => `${skewed(random, rows / 10)},i${skewed(random, 1_000)}`,
  },
} as const satisfies Record<string, Table>;

export type AlgorithmFile =
  "points.csv" | "zones.jsonl" | "people.csv" | "vectors.jsonl" | "baskets.jsonl" | "purchases.csv";

/** Writes the file unless it exists. The zones do not grow, so that the work follows the scale. */
export function makeAlgorithmFile(dir: string, name: AlgorithmFile, seed: number, scale: number): void {
  const [path, random] = [join(dir, name), new Random(seed)];
  if (existsSync(path)) return;
  const { header, rows: usual, line }: Table = tables[name];
  const rows = name === "zones.jsonl" ? usual : Math.round(usual * scale);
  writeFileSync(`${path}.new`, header === undefined ? "" : `${header}\n`);
  for (let first = 0; first < rows; first += 10_000)
    appendFileSync(
      `${path}.new`,
      listOf(Math.min(10_000, rows - first), (n) => `${line(random, first + n, rows)}\n`).join(""),
    );
  renameSync(`${path}.new`, path);
}
