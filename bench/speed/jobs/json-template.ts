/** Bytes sent, by path and status, by user code that makes one string of both. */
import { defineJob, type Emit, jsonLines, sum, tsv } from "fanfold";

// biome-ignore lint/style/noDefaultExport: a job is its file's default export.
export default defineJob({
  name: "bench-json-template",
  input: jsonLines({ fields: { path: "string", status: "int32", bytes: "number" } }),
  map(access, emit: Emit<string, number>) {
    emit(`${access.path} ${access.status}`, access.bytes);
  },
  combine: sum(),
  reduce(key, sums, emit: Emit<readonly [path: string, status: number], number>) {
    const [path, status] = key.split(" ");
    emit(
      [path!, Number(status)],
      [...sums].reduce((total, bytes) => total + bytes),
    );
  },
  output: tsv(),
});
