/** Writes Avro with Python's fastavro. Records are Python code, so that the library converts their logical types. */
import { hasPython, pythonAnswers } from "./python.js";

export const hasFastavro: boolean = hasPython(["fastavro", "cramjam"], "Avro");

export interface AvroRequest {
  readonly schema: unknown;
  /** The named schemas that it refers to. */
  readonly references?: readonly unknown[];
  readonly records: string;
  /** If set, a container file is written there. Otherwise, the answer has the bytes of each record. */
  readonly path?: string;
  readonly codec?: string;
  readonly blockBytes?: number;
}

export function fastavro(): (request: AvroRequest) => Promise<number[][]> {
  return pythonAnswers(`
import io, fastavro
from datetime import date, datetime, time, timezone
from decimal import Decimal
from uuid import UUID

def encoded(schema, record):
    out = io.BytesIO()
    fastavro.schemaless_writer(out, schema, record)
    return out.getvalue()

def answer(request):
    named = {}
    for each in [*request.get("references", []), request["schema"]]:
        schema = fastavro.parse_schema(each, named)
    records = eval(request["records"])
    if "path" not in request:
        return [list(encoded(schema, record)) for record in records]
    with open(request["path"], "wb") as file:
        fastavro.writer(file, request["schema"], records, request.get("codec", "null"), request.get("blockBytes", 16000))
    return []
`);
}

export function recordSchema(name: string, fields: Readonly<Record<string, unknown>>): object {
  return { type: "record", name, fields: Object.entries(fields).map(([name, type]) => ({ name, type })) };
}
