/** Incremental runs on inputs and outputs other than plain files on a disk. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { fileURLToPath } from "node:url";
import { explainJob, type RunOptions, runJob } from "fanfold";
import { describe, expect, it, onTestFinished } from "vitest";
import { hasPython, pythonAnswers } from "../../packages/formats/test/python.js";
import { fanfold } from "../harness/fanfold-process.js";
import { bytesOf, Project, sharedCluster, tasksOf } from "./project.js";

const cluster = sharedCluster();

function projectOf(input: string, plan: string, files: Readonly<Record<string, string>> = {}): Project {
  const job = `
    import { definePipeline, delta, sum, textLines } from "fanfold";
    ${input.startsWith("duckdb") ? 'import { duckdb } from "fanfold/duckdb";' : ""}
    export default definePipeline({ name: "job", inputs: { rows: ${input} }, plan: ({ rows }, { params }) => ({ rows: ${plan} }) });`;
  return new Project({ "job.ts": job, ...files }, cluster());
}

/** Returns the sorted lines of the output, and the tasks that read the input. */
async function outcomeOf(project: Project, options?: RunOptions): Promise<readonly unknown[]> {
  const { bytes, tasks } = await project.run(options);
  return [Object.values(bytes).join("").split("\n").slice(0, -1).sort().join(), tasks["rows"]];
}

const ask = pythonAnswers<{ path: string; code: string }, unknown>(`
import base64, json, struct, pyarrow as pa, pyroaring
from deltalake import *
def answer(request):
    path = request["path"]
    def append(ids, **options):
        write_deltalake(path, pa.table({"id": pa.array(ids, pa.int32()), "other": pa.array([-n for n in ids], pa.int32())}), mode="append", **options)
    log = lambda version: f"{path}/_delta_log/{version:020}.json"
    actions = lambda version, kind: [line[kind] for line in map(json.loads, open(log(version))) if kind in line]
    def commit(version, *lines):
        with open(log(version), "w") as file: file.write(chr(10).join(map(json.dumps, lines)))
    def delete_row(version, row):
        data = struct.pack("<IQI", 1681511377, 1, 0) + pyroaring.BitMap([row]).serialize()
        z85 = b"0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ.-:+=^!/*?&<>()[]{}@%$#"
        text = base64.b85encode(data + bytes(-len(data) % 4)).translate(bytes.maketrans(base64._b85alphabet, z85)).decode()
        [add] = actions(0, "add")
        vector = {"storageType": "i", "pathOrInlineDv": text, "sizeInBytes": len(data), "cardinality": 1}
        commit(version, {"remove": {"path": add["path"], "dataChange": True}}, {"add": {**add, "deletionVector": vector}})
    scope = {**globals(), **locals()}
    exec(request["code"], scope)
    return scope.get("result")`);

describe.skipIf(!hasPython(["deltalake", "pyarrow", "pyroaring"], "incremental runs on Delta tables"))(
  "a Delta table",
  () => {
    const table = 'delta({ fields: { id: "int32" } })';
    const ids = "rows.map(({ id }) => id)";
    const change = (project: Project, code: string, path = "in"): Promise<unknown> =>
      ask({ path: project.at(path), code });

    it("is read again only where a commit has added a file or deleted a row, also in an older version", async () => {
      const project = projectOf(table, ids);
      await change(
        project,
        'append([1, 2], configuration={"delta.enableDeletionVectors": "true"}); append([3])',
      );
      expect(await outcomeOf(project)).toEqual(["1,2,3", { "first run": 2 }]);
      await change(project, "append([4])");
      expect(await outcomeOf(project)).toEqual(["1,2,3,4", { "new file": 1, reused: 2 }]);
      await change(project, "delete_row(3, 0)");
      expect(await outcomeOf(project)).toEqual(["2,3,4", { "file changed": 1, reused: 2 }]);
      project.edit("job.ts", "delta({", "delta({ version: 1,");
      expect((await outcomeOf(project))[0]).toBe("1,2,3");
    });

    it("is read again when two mapped columns swap their names", async () => {
      const project = projectOf(table, ids);
      await change(project, 'append([1, 2], configuration={"delta.columnMapping.mode": "name"})');
      expect((await outcomeOf(project))[0]).toBe("1,2");
      await change(
        project,
        `[meta] = actions(0, "metaData")
schema = json.loads(meta["schemaString"])
schema["fields"][0]["name"], schema["fields"][1]["name"] = "other", "id"
commit(1, {"metaData": {**meta, "schemaString": json.dumps(schema)}})`,
      );
      expect(await outcomeOf(project)).toEqual(["-1,-2", { "file changed": 1 }]);
    });

    it("is skipped by the filter of the present run", async () => {
      const project = projectOf(
        table,
        "rows.filter(({ id }) => id >= params.from && id < 9).map(({ id }) => id)",
      );
      await change(project, "append([1, 2]); append([3, 4]); append([9])");
      expect(await outcomeOf(project, { params: { from: 4 } })).toEqual(["4", { "first run": 1 }]);
      const params = { from: 2 };
      expect(await outcomeOf(project, { params })).toEqual([
        "2,3,4",
        { "parameters changed": 1, "new file": 1 },
      ]);
      project.edit("job.ts", "id < 9", "id < 4");
      expect(await outcomeOf(project, { params })).toEqual(["2,3", { "code changed": 2 }]);
    });

    it("is replaced without --force only while it has no rows but those of the job's last run", async () => {
      const plan =
        'rows.map((line) => ({ id: Number(line), other: 0 })).write(delta({ fields: { id: "int32?", other: "int32?" } }))';
      const project = projectOf("textLines()", plan, { "in/a": "1\n", "in/b": "2\n" });
      const onOutput = (code: string): Promise<unknown> => change(project, code, "out/rows");
      const written = (): Promise<unknown> =>
        onOutput(`rows = QueryBuilder().register("t", DeltaTable(path)).execute("select id from t").read_all()
result = sorted(pa.table(rows)["id"].to_pylist())`);
      const expectRefusal = (): Promise<void> =>
        expect(project.run()).rejects.toMatchObject({ code: "OUTPUT_EXISTS" });
      await project.run();
      await onOutput("DeltaTable(path).optimize.compact()");
      project.write({ "in/b": "3\n" });
      expect((await project.run()).tasks["rows"]).toEqual({ "file changed": 1, reused: 1 });
      expect(await written()).toEqual([1, 3]);
      await onOutput("append([7])");
      await expectRefusal();
      await project.run({ incremental: false, mode: "append" });
      await expectRefusal();
      expect(await written()).toEqual([1, 1, 3, 3, 7]);
      await project.run({ force: true });
      project.edit("job.ts", 'name: "job"', 'name: "other"');
      await expectRefusal();
    });
  },
);

it("does not replace a folder to which runs of the job have appended", async () => {
  const project = projectOf("textLines()", "rows", { "in/a": "1\n" });
  for (const _ of [1, 2]) await project.run({ incremental: false, mode: "append" });
  await expect(project.run()).rejects.toMatchObject({ code: "OUTPUT_EXISTS" });
});

it("reads a URL again if its ETag, its time or, without both, its content has changed", async () => {
  const texts: Record<string, number> = { etag: 1, time: 2, none: 3 };
  const server = createServer(({ url, headers: { range } }, response) => {
    const n = texts[url!.slice(1)]!;
    if (url === "/etag") response.setHeader("etag", `"${n}"`);
    if (url === "/time") response.setHeader("last-modified", new Date(n * 1000).toUTCString());
    const [start, last] = range?.match(/\d+/g)?.map(Number) ?? [];
    if (start === undefined) return void response.end(`${n}\n`);
    response
      .writeHead(206, { "content-range": `bytes ${start}-${last}/2` })
      .end(`${n}\n`.slice(start, last! + 1));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close().closeAllConnections());
  const inputs = Object.keys(texts).map(
    (name) => `http://127.0.0.1:${(server.address() as AddressInfo).port}/${name}`,
  );
  const project = projectOf("textLines()", "rows.map((line) => Number(line))");
  await project.run({ inputs });
  expect(await outcomeOf(project, { inputs })).toEqual(["1,2,3", { reused: 3 }]);
  Object.assign(texts, { etag: 4, time: 5, none: 6 });
  expect(await outcomeOf(project, { inputs })).toEqual(["4,5,6", { "file changed": 3 }]);
});

it("runs a query every time, and reuses its tasks if it gives the same rows", async () => {
  const query = 'duckdb({ query: "SELECT n FROM read_csv($file)", fields: { n: "int32" } })';
  const project = projectOf(query, "rows.map(({ n }) => n)", { "numbers.csv": "n\n1\n2\n" });
  const options = { inputs: [], params: { file: project.at("numbers.csv") } };
  expect(await outcomeOf(project, options)).toEqual(["1,2", { "first run": 1 }]);
  expect(await outcomeOf(project, options)).toEqual(["1,2", { reused: 1 }]);
  project.write({ "numbers.csv": "n\n1\n3\n" });
  const { stages } = await explainJob(project.at("job.ts"), {
    ...options,
    out: project.at("out"),
    incremental: true,
  });
  expect(tasksOf(stages)).toEqual({ rows: { "input may change": 1 } });
  expect(await outcomeOf(project, options)).toEqual(["1,3", { "input changed": 1 }]);
});

it("leaves the output that another job has published while it ran", async () => {
  const job = (name: string, row: string): string => `
    import { definePipeline, textLines } from "fanfold";
    export default definePipeline({ name: "${name}", inputs: { rows: textLines() }, plan: ({ rows }) => ({ rows: ${row} }) });`;
  const server = createServer(async (_, response) => {
    const options = { inputs: project.at("in"), out: project.at("out"), workers: 1, force: true };
    await (await runJob(project.at("audit.ts"), options)).result();
    response.end("ours");
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const ours = job("job", `rows.mapAsync("ask", async () => (await fetch("${url}")).text())`);
  const project = new Project(
    { "job.ts": ours, "audit.ts": job("audit", "rows"), "in/a": "theirs\n" },
    cluster(),
  );
  await expect(project.run()).rejects.toMatchObject({ code: "OUTPUT_EXISTS" });
  expect(Object.values(bytesOf(project.at("out"))).join("")).toBe('"theirs"\n');
});

it("keeps input, output and cache in a custom store", { tags: "breadth" }, async () => {
  const project = projectOf("textLines()", "rows.map((line) => Number(line))");
  const store = fileURLToPath(new URL("../../examples/own-store/folder-store.mjs", import.meta.url));
  const env = { SHELF: project.at("shelf"), FANFOLD_STORES: store };
  const put = (name: string, text: string): void =>
    project.write({ [`shelf/books/objects/${name}`]: " ".repeat(128) + text });
  const run = async (): Promise<unknown> => {
    const args = [
      "run",
      "job.ts",
      "shelf://books",
      "--out",
      "shelf://results/out",
      "--incremental",
      "--workers",
      "1",
      "--json",
    ];
    const { stdout } = await fanfold(args, { cwd: project.dir, env });
    return tasksOf(JSON.parse(stdout).stages)["rows"];
  };
  put("a", "1\n");
  put("b", "2\n");
  await run();
  put("b", "3\n");
  expect(await run()).toEqual({ "file changed": 1, reused: 1 });
  const objects = project.at("shelf/results/objects");
  const names = readdirSync(objects).filter((name) => /^out%2Frows%2Fpart-\w+-00001\.jsonl$/.test(name));
  expect(names).toHaveLength(1);
  const written = readFileSync(`${objects}/${names[0]}`, "utf8");
  expect([written.slice(128), existsSync(project.at(".fanfold-cache"))]).toEqual(["3\n", false]);
});
