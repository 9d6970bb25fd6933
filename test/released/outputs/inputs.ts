/** The input of the jobs in `jobs/`: the same bytes each time, of all kinds that the readers know. */
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";

const words =
  "the The a of tree Baum baum's Ärger ärger façade naïve 東京 𝒳 über don't x1 tree, sea sea. __proto__ constructor".split(
    " ",
  );
const items = ["tea", "oats", "jam, red", 'a "fine" pot', "Käse", "salt\\pepper", "two\nlines"];
const shops = ["north", "south", "Łódź"];

class Dice {
  #state = 20_261;

  below(limit: number): number {
    this.#state = (this.#state * 48_271) % 2_147_483_647;
    return this.#state % limit;
  }

  of(list: readonly string[]): string {
    return list[this.below(list.length)] ?? "";
  }

  many(count: number, text: () => string): readonly string[] {
    return Array.from({ length: count }, text);
  }
}

function cell(text: string): string {
  return /[;"\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

export function writeInputs(dir: string): void {
  const dice = new Dice();
  const line = (): string => dice.many(dice.below(12), () => dice.of(words)).join(dice.of([" ", "  ", "\t"]));
  const price = (): number => (1 + dice.below(99_900)) / 100;
  const sale = (): string => {
    const sold = dice.below(3) === 0 ? {} : { sold: dice.below(50) };
    return JSON.stringify({ shop: dice.of(shops), item: dice.of(items), price: price(), ...sold });
  };
  const row = (texts: readonly string[]): string => {
    return [dice.of(shops), dice.of(texts), String(dice.below(365)), String(price())].map(cell).join(";");
  };
  const access = (): string => {
    return `10.0.0.${dice.below(9)} /${dice.of(words)} ${dice.of(["200", "404"])} ${dice.below(5_000)}`;
  };
  const plainItems = items.filter((item) => !item.includes("\n"));
  const header = "shop;item;day;price";
  const files: Readonly<Record<string, string | Uint8Array>> = {
    "text/a.txt": `\ufeff${dice.many(300, line).join("\n")}`,
    "text/b.txt": `${dice.many(100, line).join("\r\n")}\r\n`,
    "text/c.txt.gz": gzipSync(`${dice.many(50, line).join("\n")}\n`),
    "access.log": `${dice.many(400, access).join("\n")}\n`,
    "sales.jsonl": `${dice.many(300, sale).join("\n")}\n`,
    "broken.jsonl": `${dice.many(40, sale).join("\n")}\n{"item":\n${dice.many(40, sale).join("\n")}\n`,
    "sales.csv": `${[header, ...dice.many(300, () => row(items))].join("\n")}\n`,
    "lines.csv": `${[header, ...dice.many(300, () => row(plainItems))].join("\r\n")}\r\n`,
    "records.bin": Uint8Array.from({ length: 20 * 500 }, () => dice.below(256)),
    "odd.txt": Buffer.from(`${dice.many(60, line).join("\n")}\n\xff\xfe\n\n`, "latin1"),
  };
  mkdirSync(join(dir, "text"), { recursive: true });
  for (const [name, content] of Object.entries(files)) writeFileSync(join(dir, name), content);
}

/** Writes the input of the pipelines in `jobs/pipelines/`. */
export function writePipelineInputs(dir: string): void {
  const dice = new Dice();
  const lines = (count: number, line: (index: number) => string): string =>
    Array.from({ length: count }, (_, index) => `${line(index)}\n`).join("");
  const vertex = (): string => String(1 + dice.below(12));
  const sentence = (): string => dice.many(8, () => dice.of(words)).join(" ");
  const point = (i: number): string => `${(i % 4) * 10 + dice.below(30) / 10},${i / 8 + dice.below(20) / 10}`;
  const sale = (): string => `${dice.of(shops)},2026-01-1${dice.below(9)},${(1 + dice.below(9_990)) / 100}`;
  const order = (i: number): string => JSON.stringify({ order: i, customer: dice.below(30), amount: i / 4 });
  const files: Readonly<Record<string, string>> = {
    "graph.txt": lines(12, (i) => [i + 1, ...new Set(dice.many(dice.below(4), vertex))].join(" ")),
    "edges.txt": lines(24, () => `${vertex()} ${vertex()} ${1 + dice.below(9)}`),
    "books/ann-one.txt": lines(90, sentence),
    "books/ann-two.txt": lines(20, () => `${dice.of(items.slice(0, 2))} of the sea`),
    "books/bo-one.txt": lines(40, sentence),
    "points.csv": `x,y\n${lines(400, point)}`,
    "shops.csv": `shop,day,price\n${lines(300, sale)}`,
    "orders.jsonl": lines(200, order),
    "customers.csv": `id,name,country\n${lines(20, (i) => `${2 * i},c${i},${dice.of(shops)}`)}`,
    "a/1.jsonl": lines(60, (i) => String((i * 37) % 101)),
    "b/1.jsonl": lines(25, (i) => String((i * 53) % 89)),
  };
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(dir, name)), { recursive: true });
    writeFileSync(join(dir, name), content);
  }
}
