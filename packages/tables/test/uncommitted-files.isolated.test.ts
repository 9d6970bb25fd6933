/** Folders in which Databricks or a stream of Spark has left files that do not count. */
import { mkdirSync, utimesSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { inStoreRun } from "@fanfold/stores";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { countsByKind, SimulatedS3 } from "../../../scripts/s3/simulated-s3.js";
import { temporaryFolder } from "../../formats/test/files.js";
import type { ListOptions } from "../src/input/file-finder.js";
import { listInputFiles } from "../src/input/input-files.js";
import { surveyInput } from "../src/survey/survey-input.js";
import "./table-kinds.js";

const folder = temporaryFolder();
const tid = (id: number, task = 0): string => `part-0000${task}-tid-${id}-ab-1-1-c000.csv`;
const part = (n: number): string => `part-00000-0000000${n}-aaaa-bbbb-cccc-dddddddddddd.c000.csv`;
const commit = (added: string[], removed: string[] = []): string => JSON.stringify({ added, removed });
const batch = (...names: string[]): string =>
  ["v1", ...names.map((name) => JSON.stringify({ path: `s3a://moved/t/${name}`, action: "add" }))].join("\n");
const data = (...names: string[]): Record<string, string> =>
  Object.fromEntries(names.map((name) => [name, "a\n1\n"]));

const folders: Record<string, Record<string, string>> = {
  "bricks/day=1": {
    ...data(tid(1), tid(2), tid(2, 1), tid(3), tid(4), "old.csv", "other.csv"),
    _committed_1: commit([tid(1)]),
    _started_2: "",
    _committed_2: commit([tid(2)], [tid(1), "old.csv"]),
    _started_3: "",
  },
  "bricks/day=2": { ...data(tid(2)), _started_2: "" },
  damaged: { ...data(tid(1)), _started_1: "", _committed_1: "{" },
  stream: {
    ...data(`d=1/${part(1)}`, `d=1/${part(2)}`, `d=2/${part(3)}`, `d=2/${part(4)}`, "other.csv"),
    "_spark_metadata/8": batch(`d=1/${part(1)}`),
    "_spark_metadata/9.compact": batch(`d=1/${part(1)}`),
    "_spark_metadata/10": batch(`d=2/${part(3)}`),
    "_spark_metadata/.11.tmp": batch(`d=2/${part(4)}`),
  },
  "bricks-lost": { ...data(tid(2)), _committed_2: commit([tid(2), tid(2, 1)]) },
  "bricks-restored": {
    ...data(tid(1)),
    _committed_1: commit([tid(1)]),
    _committed_2: commit([tid(2)], [tid(1)]),
  },
  retained: { ...data(part(1), part(2), part(3), part(4)), "_spark_metadata/9.compact": batch(part(3)) },
  "just-retained": {
    ...data(part(1), part(2), part(3)),
    "_spark_metadata/0": batch(part(1)),
    "_spark_metadata/1.compact": batch(part(2)),
  },
  retried: { ...data(part(1), part(2)), "_spark_metadata/0": batch(part(2)) },
  restarted: { ...data(part(1), part(2)), "_spark_metadata/0": batch(part(2)) },
  "briefly-retained": { ...data(part(1), part(2)), "_spark_metadata/9.compact": batch(part(2)) },
  "lost-later": {
    ...data(`d=1/${part(1)}`, `d=2/${part(3)}`),
    "_spark_metadata/0": batch(`d=1/${part(1)}`, `d=2/${part(2)}`, `d=2/${part(3)}`),
  },
  rewritten: {
    ...data(`d=1/${part(8)}`, `d=2/${part(3)}`),
    "_spark_metadata/0": batch(`d=1/${part(1)}`, `d=1/${part(2)}`, `d=2/${part(3)}`),
  },
  "half-rewritten": { ...data(part(2), part(8)), "_spark_metadata/0": batch(part(1), part(2)) },
  ...Object.fromEntries(
    ["backfilled", "running", "appended"].map((name) => [
      name,
      {
        ...data(`d=1/${part(1)}`, `d=1/${part(2)}`, `d=2/${part(3)}`),
        "_spark_metadata/0": batch(`d=1/${part(1)}`),
        "_spark_metadata/1": batch(`d=1/${part(2)}`),
        ...(name === "appended" && { _SUCCESS: "" }),
      },
    ]),
  ),
  "d=7": {
    ...data(`t=a%3Ab é/${part(2)}`, `t=a%3Ab é/${part(3)}`),
    "_spark_metadata/0": batch(`d=7/t=deleted/${part(1)}`, `d=7/t=a%253Ab%20é/${part(2)}`),
  },
  expired: { ...data(part(2)), "_spark_metadata/0": batch(part(1), part(2)) },
  lost: { ...data(part(1)), "_spark_metadata/0": batch(part(1), part(2)) },
  copied: {
    ...data(part(1), part(2)),
    "_spark_metadata/9.compact": `v1\n${JSON.stringify({ path: `file:///t/${part(2)}`, modificationTime: 1e12 })}`,
  },
  gap: { ...data(part(1), part(2)), "_spark_metadata/1": batch(part(2)) },
  plain: data(part(1), part(2)),
  iceberg: {
    "metadata/v1.metadata.json": '{"a":1}',
    "metadata/snap.avro": "Obj\x01",
    "data/a.avro": "Obj\x01",
  },
};

/** The minutes by which a file is older than the others. */
const ages: Record<string, number> = {
  [`retained/${part(1)}`]: 3_000,
  [`retained/${part(2)}`]: 1,
  [`retried/${part(1)}`]: 2,
  [`restarted/${part(1)}`]: 3_000,
  [`briefly-retained/${part(1)}`]: 2,
  ...Object.fromEntries(
    Object.entries({ backfilled: 600, running: 1, appended: 1 }).flatMap(([name, age]) => [
      [`${name}/d=1/${part(1)}`, age + 1],
      [`${name}/_spark_metadata/0`, age + 1],
      [`${name}/d=1/${part(2)}`, age],
      [`${name}/_spark_metadata/1`, age],
    ]),
  ),
};

let s3: SimulatedS3;
beforeAll(async () => {
  s3 = await SimulatedS3.start();
  for (const [name, value] of Object.entries(s3.variables)) vi.stubEnv(name, value);
  for (const [top, files] of Object.entries(folders))
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, top, name)), { recursive: true });
      writeFileSync(join(folder, top, name), text);
      const time = new Date(Date.UTC(2026, 0, 1) - (ages[`${top}/${name}`] ?? 0) * 60_000);
      utimesSync(join(folder, top, name), time, time);
      s3.put(`lake/${top}/${name}`, text, time);
    }
});
afterAll(async () => {
  vi.unstubAllEnvs();
  await s3.close();
});

async function listed(input: string, options: ListOptions = {}) {
  const codes: string[] = [];
  const warn = ({ code }: { code: string }): void => void codes.push(code);
  const files = await listInputFiles([input], { ...options, warn, defersContent: true });
  return [files.map(({ path }) => path.slice(path.lastIndexOf("/") + 1)), codes];
}

// It comes first, because requests of a refused guess may still arrive later.
test("only such folders cost further requests, and only once in a run", async () => {
  const requests = async (name: string, options?: ListOptions): Promise<unknown> => {
    s3.takeLog();
    await listed(`s3://lake/${name}`, options);
    return countsByKind(s3.takeLog());
  };
  expect(await requests("plain")).toEqual({ LIST: 1, HEAD: 1, GET: 6 });
  expect(await requests("damaged")).toEqual({ LIST: 1, HEAD: 1, GET: 7 });
  await inStoreRun(async () => {
    expect(await requests("stream", { isEarly: true })).toEqual({ LIST: 2, HEAD: 1, GET: 9 });
    expect(await requests("stream")).toEqual({});
    expect((await listed("s3://lake/stream"))[0]).toHaveLength(3);
  });
});

test.each([
  ["the folder", "", 1],
  ["a glob, which shows no markers,", "/part-*", 2],
])("%s gives one version if an overwrite commits just after its listing", async (_, glob, version) => {
  const top = `lake/race-${version}`;
  const [old, fresh] = [
    [tid(1), tid(1, 1)],
    [tid(2), tid(2, 1)],
  ];
  for (const name of [...old, fresh[0], "_started_2"]) s3.put(`${top}/${name}`, "a\n1\n");
  s3.put(`${top}/_committed_1`, commit(old));
  s3.takeLog();
  s3.faultOf = ({ path, query }) => {
    if (query.get("prefix")?.endsWith("/_") !== true && path !== `${top}/_committed_1`) return undefined;
    s3.put(`${top}/${fresh[1]}`, "a\n1\n");
    s3.put(`${top}/_committed_2`, commit(fresh, old));
    return undefined;
  };
  expect(await listed(`s3://${top}${glob}`)).toEqual([version === 1 ? old : fresh, ["EXTRAS_LEFT_OUT"]]);
  s3.faultOf = () => undefined;
});

describe.each([
  ["a disk", folder],
  ["a store", "s3://lake"],
])("on %s", (_, root) => {
  test.each([
    ["bricks", ["other.csv", tid(2), tid(4)], ["EXTRAS_LEFT_OUT"]],
    ["bricks/*/part-*.csv", [tid(2), tid(4)], ["EXTRAS_LEFT_OUT"]],
    [`bricks/day=1/${tid(3)}`, [tid(3)], []],
    ["damaged", [tid(1)], ["INPUT_REPEATED"]],
    ["stream", [part(1), part(3), "other.csv"], ["EXTRAS_LEFT_OUT"]],
    ["bricks-lost", [tid(2)], ["DATA_LEFT_OUT"]],
    ["bricks-lost/part-00000*", [tid(2)], ["DATA_LEFT_OUT"]],
    ["bricks/day=1/part-00001*", [], ["EXTRAS_LEFT_OUT"]],
    ["bricks-restored", [], ["DATA_LEFT_OUT", "DATA_LEFT_OUT"]],
    ["retained", [part(1), part(2), part(3)], ["EXTRAS_LEFT_OUT", "INPUT_REPEATED"]],
    ["just-retained", [part(1), part(2)], ["EXTRAS_LEFT_OUT"]],
    ["retried", [part(2)], ["EXTRAS_LEFT_OUT"]],
    ["restarted", [part(2)], ["DATA_LEFT_OUT"]],
    ["briefly-retained", [part(2)], ["DATA_LEFT_OUT"]],
    ["lost-later", [part(1), part(3)], ["DATA_LEFT_OUT"]],
    ["appended", [part(1), part(2)], ["DATA_LEFT_OUT"]],
    ["rewritten", [part(8), part(3)], ["INPUT_REPEATED"]],
    ["half-rewritten", [part(2)], ["DATA_LEFT_OUT", "EXTRAS_LEFT_OUT"]],
    ["backfilled", [part(1), part(2)], ["DATA_LEFT_OUT"]],
    ["running", [part(1), part(2)], ["EXTRAS_LEFT_OUT"]],
    ["d=7", [part(2)], ["EXTRAS_LEFT_OUT"]],
    ["expired", [part(2)], ["EXTRAS_LEFT_OUT"]],
    ["lost", [part(1)], ["DATA_LEFT_OUT"]],
    ["copied", [part(2)], ["DATA_LEFT_OUT"]],
    ["gap", [part(1), part(2)], ["INPUT_REPEATED"]],
  ])("%s gives the files that count", async (input, names, codes) => {
    expect(await listed(`${root}/${input}`)).toEqual([names, codes]);
  });

  test.each([
    ["rewritten", [part(3)], ["DATA_LEFT_OUT"]],
    ["retained", [part(3)], ["EXTRAS_LEFT_OUT"]],
    ["lost-later", [part(3)], ["EXTRAS_LEFT_OUT"]],
  ])("a load of %s that has read the first two files takes no rows twice", async (input, names, codes) => {
    const isNew = (path: string): boolean => !path.endsWith(part(1)) && !path.endsWith(part(2));
    const choose = async (files: readonly { path: string }[]) =>
      new Set(files.map(({ path }) => path).filter(isNew));
    expect(await listed(`${root}/${input}`, { selection: { mayBeEmpty: true, choose } })).toEqual([
      names,
      codes,
    ]);
  });

  test("a guess names an Iceberg table, and how to read it", async () => {
    await expect(surveyInput([`${root}/iceberg`], { refusesMixed: true })).rejects.toThrow(
      /is an Iceberg table.*iceberg\(\{ table/,
    );
  });
});
