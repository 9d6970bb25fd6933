// Runs a feature as a script, or its plain peer, in the folder of its inputs: `node ../run.mjs steps|formats|…|plain NAME`.
// Writes the CPU time of the work to the file `seconds`.
import { mkdirSync, writeFileSync } from "node:fs";
import { basename } from "node:path";

const [group, name] = process.argv.slice(2);
const size = Number(basename(process.cwd()));
const { features, peers } = await import(`./${group}.mjs`);

async function scriptOf(feature) {
  const [{ saveAll }, { outputsOf }] = [await import("fanfold"), await import("./output.mjs")];
  const given = feature.given?.(size);
  if (feature.writes === "array") return feature.script ?? (() => feature.rows(size, given).toArray());
  return () => saveAll("out", outputsOf(feature, size, given), { mode: feature.mode });
}

const work = await (peers ? peers[name](size) : scriptOf(features[name]));
const start = process.cpuUsage();
const rows = await work();
const { user, system } = process.cpuUsage(start);
writeFileSync("seconds", String((user + system) / 1e6));
if (Array.isArray(rows)) {
  mkdirSync("out/rows", { recursive: true });
  writeFileSync("out/rows/part-0.jsonl", rows.map((row) => JSON.stringify(row)).join("\n"));
}
// Kafka's consumer would keep the process alive.
process.exit();
