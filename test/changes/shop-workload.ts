/** Random transactions on the table `orders` of the guide to Debezium. */
import { createHash } from "node:crypto";
import type pg from "pg";
import type { Draws } from "../tables/draws.js";

export class ShopWorkload {
  /** Whether the table has its new column. */
  hasCoupon = false;
  readonly #client: pg.Client;
  readonly #draws: Draws;

  constructor(client: pg.Client, draws: Draws) {
    this.#client = client;
    this.#draws = draws;
  }

  async run(transactions: number): Promise<void> {
    for (let done = 0; done < transactions; done += 1) {
      await this.#client.query("BEGIN");
      for (let left = 1 + this.#draws.below(6); left > 0; left -= 1) await this.#change();
      await this.#client.query(this.#draws.oneIn(8) ? "ROLLBACK" : "COMMIT");
    }
  }

  async #change(): Promise<void> {
    const [draws, id, row] = [this.#draws, this.#id(), this.#row()];
    const query = (text: string, ...values: unknown[]) => this.#client.query(text, [id, ...values]);
    const kind = draws.pick(["insert", "insert", "insert", "update", "update", "key", "delete", "many"]);
    if (kind === "insert") {
      const places = Object.keys(row).map((_, index) => `$${index + 2}`);
      await query(
        `INSERT INTO orders (id, ${Object.keys(row)}) VALUES ($1, ${places}) ON CONFLICT DO NOTHING`,
        ...Object.values(row),
      );
    } else if (kind === "update") {
      const changed = draws.some(Object.entries(row), 1, 3);
      await query(
        `UPDATE orders SET ${changed.map(([name], index) => `${name} = $${index + 2}`)} WHERE id = $1`,
        ...changed.map(([, value]) => value),
      );
    } else if (kind === "key")
      await query(
        "UPDATE orders SET id = $2 WHERE id = $1 AND NOT EXISTS (SELECT FROM orders WHERE id = $2)",
        this.#id(),
      );
    else if (kind === "delete") await query("DELETE FROM orders WHERE id = $1");
    else await query("UPDATE orders SET amount = -amount WHERE id % 17 = $1::bigint % 17");
  }

  /** There are few keys, so that deleted ones come back. Some do not fit a double. */
  #id(): string {
    return String(BigInt(this.#draws.below(40)) + (this.#draws.oneIn(4) ? 2n ** 60n : 0n));
  }

  #row(): Record<string, string | null> {
    const draws = this.#draws;
    const optional = (value: string): string | null => (draws.oneIn(4) ? null : value);
    const time = (): string =>
      new Date((draws.below(4_000_000) - 1_000_000) * 997_001)
        .toISOString()
        .replace("Z", `${100 + draws.below(900)}`);
    // Hashes do not compress, so PostgreSQL stores these apart from their row.
    const long = createHash("shake256", { outputLength: 4_000 }).update(time()).digest("hex");
    // The sign needs another byte from 1.28 on.
    const cents =
      draws.pick([0, 127, 128, 32_768, draws.below(100_000), 999_999_999_999]) * draws.pick([1, -1]);
    return {
      shop: draws.pick(["Ulm", "Oslo", "Łódź", "東京", `pop-up ${draws.below(20)}`]),
      amount: (cents / 100).toFixed(2),
      due: optional(time().slice(0, 10)),
      placed: optional(time()),
      paid: optional(`${time()}+05:30`),
      notes: optional(draws.pick(["", 'a "short"\tone\\\n', long, long])),
      ...(this.hasCoupon && { coupon: optional(`c${draws.below(100)}`) }),
    };
  }
}
