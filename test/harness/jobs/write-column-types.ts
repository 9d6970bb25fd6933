import { arrow, definePipeline, parquet, textLines } from "fanfold";

export const fields = {
  string: "string",
  int32: "int32",
  float32: "float32",
  number: "number",
  bigint: "bigint",
  boolean: "boolean",
  date: "date",
  timestamp: "timestamp",
  bytes: "bytes",
  any: "any",
  vector: "float32[]",
} as const;

export default definePipeline({
  name: "write-column-types",
  inputs: { lines: textLines() },
  plan({ lines }) {
    const rows = lines.map((line) => ({
      string: line,
      int32: 7,
      float32: 0.1,
      number: 0.1,
      bigint: 2n ** 53n + 1n,
      boolean: true,
      date: new Date("2024-02-29"),
      timestamp: new Date("2024-02-29T10:20:30.400Z"),
      bytes: Uint8Array.of(0, 255),
      any: { x: 1.5 },
      vector: Float32Array.of(0.5, -2),
    }));
    return { arrow: rows.write(arrow({ fields })), parquet: rows.write(parquet({ fields })) };
  },
});
