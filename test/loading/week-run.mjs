/**
 * One run of the job in `week.ts`, which gives its settings as JSON in `WEEK_RUN`. With `kill`, the process dies before that change of a
 * file, an object, a catalog or a database.
 */
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { Socket } from "node:net";
import os from "node:os";

const { kill, host, kinds, table, day, topic, out, ...options } = JSON.parse(process.env.WEEK_RUN);
let changes = 0;

function countBefore(owner, name, isChange = () => true) {
  const act = owner[name];
  owner[name] = function (...args) {
    if (isChange(...args) && ++changes === kill) process.kill(process.pid, "SIGKILL");
    return act.apply(this, args);
  };
}
for (const name of ["rename", "link", "unlink"]) countBefore(fs.promises, name);
countBefore(fs, "renameSync");
countBefore(Socket.prototype, "write", (data) => /^(?:PUT|POST|DELETE) |COMMIT/.test(String(data)));
if (host !== undefined) os.hostname = () => host;
syncBuiltinESMExports();

const { delta, from, jsonLines, newFiles, newRows, saveAll } = await import("fanfold");
const fields = { id: "int32" };
const writers = {
  files: () => jsonLines(),
  delta: () => delta({ fields }),
  iceberg: async () => (await import("fanfold/iceberg")).iceberg({ table: `shop.${table}`, fields }),
  postgres: async () => (await import("fanfold/postgres")).postgresSink({ table, create: { id: "int" } }),
};
const rows =
  topic !== undefined
    ? from(newRows((await import("fanfold/kafka")).kafka({ topic, fields })))
    : from(`inbox/${day ?? ""}`, day === undefined ? newFiles(jsonLines({ fields })) : jsonLines({ fields }));
const outputs = {};
for (const kind of kinds) outputs[kind] = rows.write(await writers[kind]());
await saveAll(out, outputs, { ...options, once: day, mode: "append", onWarning() {} }).catch((error) => {
  console.log(`${error.code}: ${error.message}`);
  process.exitCode = 1;
});
