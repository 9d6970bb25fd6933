/** The jobs that the screenshots show, with their made-up inputs. */
import { execFileSync } from "node:child_process";
import { copyFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { type DemoCluster, root } from "./demo-cluster.js";

export class DemoJobs {
  readonly #cluster: DemoCluster;
  readonly #dir: string;

  constructor(cluster: DemoCluster, dir: string) {
    this.#cluster = cluster;
    this.#dir = dir;
  }

  /** `data` is a folder of Parquet files. Without it, `tpchgen-cli` makes them at scale 1. */
  tpch(data: string | undefined): Promise<string> {
    const dir = join(this.#dir, "tpch");
    const python = process.env["FANFOLD_PYTHON"];
    const generator = python === undefined ? "tpchgen-cli" : join(dirname(python), "tpchgen-cli");
    if (data === undefined) execFileSync(generator, ["parquet", "--scale-factor", "1", "--output-dir", dir]);
    else symlinkSync(resolve(data), dir);
    const inputs = ["orders", "lineitem", "part", "partsupp", "supplier", "nation"].flatMap((table) => [
      "--input",
      `${table}=${join(dir, `${table}.parquet`)}`,
    ]);
    return this.#submit(join(root, "examples/tpch/q09.ts"), "profit", inputs);
  }

  /** The loop stays in its fourth round while the file `hold` exists. */
  loop(hold: string): Promise<string> {
    const pages = 20_000;
    const graph = this.#write("graph.txt", pages, (i) =>
      [i, (i * 31 + 1) % pages, (i * i) % pages].join(" "),
    );
    const options = ["--reducers", "4", "--no-backups", "--set", "rounds=25", "--set", `hold=${hold}`];
    return this.#submit(this.#own("ranks.ts"), "ranks", [graph, ...options]);
  }

  /** It calls a mock service for a few minutes. Some rows repeat, and one lacks a cell, which gives a warning. */
  asyncStep(): Promise<string> {
    const texts = ["Works well and arrived early", "Broke after a week", "It is a kettle"];
    const reviews = this.#write("reviews.csv", 6_000, (i) => {
      const id = i % 5_000;
      return i === 0 ? "id,text,shop" : `${id},${texts[id % texts.length]}${i === 70 ? "" : ",north"}`;
    });
    const options = [
      "--reducers",
      "3",
      "--set",
      "perMinute=1200",
      "--set",
      "concurrency=8",
      "--set",
      "model=small",
    ];
    return this.#submit(join(root, "examples/async-steps/label-reviews.ts"), "labels", [reviews, ...options]);
  }

  /** One page has most of the visits. */
  skewed(): Promise<string> {
    const options = ["--split-size", "24K", "--reducers", "12"];
    return this.#submit(this.#own("visits.ts"), "visits", [this.#visits(), ...options]);
  }

  /** One line of its input is cut. */
  failing(): Promise<string> {
    const orders = this.#write("orders.txt", 20_000, (i) =>
      i === 10_000
        ? '{"customer": "c17", "tot'
        : JSON.stringify({ customer: `c${i % 90}`, total: (i * 37) % 1_000 }),
    );
    return this.#submit(this.#own("parse-orders.ts"), "orders", [orders]);
  }

  /** It keeps a core busy until it is cancelled. */
  busy(): Promise<string> {
    return this.#submit(this.#own("match-names.ts"), "matches", [this.#visits(), "--max-slots", "1"]);
  }

  #visits(): string {
    return this.#write("visits.txt", 60_000, (i) => {
      const page = i % 3 === 0 ? "/" : `/articles/${(i * 7_919) % 40}`;
      return `${page} ${20 + ((i * 31) % 400)} ${i % 97 === 0 ? 500 : 200}`;
    });
  }

  #submit(job: string, out: string, args: readonly string[]): Promise<string> {
    return this.#cluster.submit([job, ...args, "--out", join(this.#dir, out)]);
  }

  /** Copies a job out of the checkout, so that stacks show a path like a user's. */
  #own(name: string): string {
    const file = join(this.#dir, name);
    copyFileSync(join(root, "scripts/screenshots/jobs", name), file);
    return file;
  }

  #write(name: string, count: number, lineOf: (index: number) => string): string {
    const path = join(this.#dir, name);
    writeFileSync(path, Array.from({ length: count }, (_, i) => `${lineOf(i)}\n`).join(""));
    return path;
  }
}
