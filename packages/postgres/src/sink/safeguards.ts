/**
 * Runs the queries around a write by key that keep rows from it, or find what it does beyond the job's rows. They are stored
 * in the comment of the staging table, so later versions have to read them. `safeguard-rules.ts` writes them.
 */
import { FanfoldError, type Warning } from "@fanfold/job";
import type { Client } from "pg";
import { batchName } from "./statements.js";

/** Finds staged rows that need a warning or a refusal. */
export interface Probe {
  /** The rest of a `WITH` statement that returns a `Finding`, and in `own` how many of the job's rows it has withdrawn. */
  readonly query: string;
  /** The warning, in which `{rows}` stands for the finding. */
  readonly text: string;
  /** Set if a finding fails the write with this code. */
  readonly refusal?: "OUTPUT_CONFLICT" | "VALUE_UNSUPPORTED";
}

export interface Safeguards {
  readonly staging: string;
  /** Locks the stored rows in key order, so that the probes stay true until the write. */
  readonly lock?: string | undefined;
  readonly before: readonly Probe[];
  readonly after: readonly Probe[];
  /** Expressions for how many rows of other tables this session has changed, by the server's own count. */
  readonly consequences: readonly { readonly count: string; readonly text: string }[];
}

interface Finding {
  readonly rows: number;
  readonly example?: string | undefined;
}

/** The findings of all batches so far, by the text of their warning. */
export type Findings = Readonly<Record<string, Finding>>;

export function warningsOf(findings: Findings = {}): readonly Warning[] {
  return Object.entries(findings).map(([text, finding]) => ({
    code: "COMMIT_REPORT",
    text: filled(text, finding),
  }));
}

function filled(text: string, { rows, example }: Finding): string {
  return text.replace(
    "{rows}",
    () => `${rows} ${rows === 1 ? "row" : "rows"}${example === undefined ? "" : `, such as ${example}`}`,
  );
}

/** The staged rows that one transaction writes. */
export class Batch {
  findings: Findings;
  /** The number of the job's rows that probes have withdrawn. */
  withdrawn = 0;
  readonly #client: Client;
  readonly #start: string;

  constructor(
    client: Client,
    rows: { readonly staging: string; readonly condition?: string },
    findings: Findings = {},
  ) {
    this.#client = client;
    this.#start = `WITH ${batchName} AS NOT MATERIALIZED (SELECT *, ctid AS fanfold_place FROM ${rows.staging} WHERE ${rows.condition ?? "true"})`;
    this.findings = findings;
  }

  /** Runs the rest of a `WITH` statement, and returns its only row. */
  async row<T>(rest: string): Promise<T> {
    return (await this.#client.query(`${this.#start}, ${rest}`)).rows[0];
  }

  note(text: string, { rows, example }: Finding): void {
    const old = this.findings[text];
    if (rows > 0)
      this.findings = {
        ...this.findings,
        [text]: { rows: rows + (old?.rows ?? 0), example: old?.example ?? example },
      };
  }

  async probe(probes: readonly Probe[]): Promise<void> {
    for (const { query, text, refusal } of probes) {
      const found = await this.row<Finding & { readonly own: number }>(query);
      if (refusal !== undefined && found.rows > 0)
        throw new FanfoldError(refusal, `postgresSink: ${filled(text, found)}`);
      this.note(text, found);
      this.withdrawn += found.own;
    }
  }

  async guarded<T>(safeguards: Safeguards | undefined, write: () => Promise<T>): Promise<T> {
    const { lock, before = [], after = [], consequences = [] } = safeguards ?? {};
    if (lock !== undefined) await this.#client.query(`${this.#start} ${lock}`);
    await this.probe(before);
    const old = await this.#counts(consequences);
    const result = await write();
    for (const [index, count] of (await this.#counts(consequences)).entries())
      this.note(consequences[index]!.text, { rows: count - old[index]! });
    await this.probe(after);
    return result;
  }

  async #counts(consequences: Safeguards["consequences"]): Promise<readonly number[]> {
    if (consequences.length === 0) return [];
    const { rows } = await this.#client.query<{ counts: number[] }>(
      `SELECT ARRAY[${consequences.map(({ count }) => count).join(", ")}]::float8[] AS counts`,
    );
    return rows[0]!.counts;
  }
}
