/** The checked options of a source, and the transaction in which it reads. */
import { asDate, type ColumnSpec, type SourceContext, timeKindOf } from "@fanfold/job";
import type { Client } from "pg";
import { quotedIdentifier } from "../server/quoting.js";
import { begin, type LocalSettings } from "../server/server.js";
import type { ServerOptions } from "../server/server-options.js";
import type { Relation } from "./splits.js";

export interface Reading extends ServerOptions, Relation {
  readonly declared: readonly ColumnSpec[] | undefined;
}

/** The options of each source by its `read` function, which copies of the definition share. */
export const readings: WeakMap<object, Reading> = new WeakMap();

export function selectedOf({ declared }: Reading): string {
  return declared?.map(({ name }) => quotedIdentifier(name)).join(", ") ?? "*";
}

/** These make the text format independent of the server's configuration, and the row order repeatable. */
const settings: LocalSettings = {
  datestyle: "ISO, YMD",
  timezone: "UTC",
  intervalstyle: "iso_8601",
  bytea_output: "hex",
  extra_float_digits: "1",
  synchronize_seqscans: "off",
  max_parallel_workers_per_gather: "0",
};

export async function beginReading(client: Client, { params }: SourceContext): Promise<void> {
  const given = Object.entries((params ?? {}) as Readonly<Record<string, unknown>>)
    .filter(([name]) => /^[A-Za-z_]\w*$/.test(name))
    .map(([name, value]) => [
      `fanfold.${name}`,
      typeof value === "object" ? JSON.stringify(value, withoutZoneName) : String(value),
    ]);
  await begin(client, "ISOLATION LEVEL REPEATABLE READ READ ONLY", {
    ...settings,
    ...Object.fromEntries(given),
  });
}

/** PostgreSQL reads the text of each Temporal time, except for the names of a zone and a calendar in brackets. */
function withoutZoneName(this: Readonly<Record<string, unknown>>, key: string, value: unknown): unknown {
  const kind = timeKindOf(this[key]);
  if (kind === undefined) return value;
  return kind === "ZonedDateTime" ? asDate(this[key])!.toISOString() : String(value).replace(/\[.*/, "");
}
