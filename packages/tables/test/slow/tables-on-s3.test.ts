/** Formats whose bytes have to be fetched: Parquet files in folders, and packed texts. */
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { createSinkFactory } from "@fanfold/formats";
import { arrow, csv, inFolders, parquet, type ReaderSpec, textLines } from "@fanfold/job";
import { useS3Access } from "@fanfold/stores";
import { beforeAll, describe, expect, test } from "vitest";
import { recordsOf, takeListed, temporaryFolder } from "../../../formats/test/files.js";
import { askS3 } from "../../../stores/src/services/s3-requests.js";
import { S3Store } from "../../../stores/src/services/s3-store.js";
import { keys, type SharedS3, s3Problem, sharedS3 } from "../../../stores/test/s3-server.js";
import {
  discardDestination,
  firstRows,
  planSplits,
  prepareDestination,
  preparePublication,
  publish,
  surveyInput,
  uploadOutputs,
} from "../../src/index.js";
import { writeText } from "../../src/output/objects/object-manifest.js";
import { outputInFolders } from "../finished-job.js";
import { jobWithNotes, uploadedJob } from "../s3-jobs.js";

const folder = temporaryFolder();
const bucket = "tables";

/** "red\nblue\n", as the formats' own programs have packed it. */
const packed = {
  zst: "KLUv/SQJSQAAcmVkCmJsdWUK1+KkYQ==",
  bz2: "QlpoOTFBWSZTWSBo3X4AAAPBgAAQFgQSACAAIgybQhgE1wTyi7kinChIEDRuvwA=",
};

describe.skipIf(s3Problem !== undefined)("a table on S3", () => {
  let server: SharedS3;
  const store = new S3Store(bucket);

  beforeAll(async () => {
    server = await sharedS3();
    useS3Access({ endpoint: server.url, region: "us-east-1", ...keys.writer });
    await askS3(bucket, { method: "PUT" });
  });

  async function rowsOf(reader: ReaderSpec, input: string, splitBytes?: number): Promise<unknown[]> {
    const splits = await planSplits({ inputs: [`s3://${bucket}/${input}`], reader, splitBytes });
    const rows = await recordsOf(
      reader,
      splits.flatMap(({ ranges }) => ranges),
    );
    return rows.map(({ record }) => record);
  }

  async function openUploads(): Promise<number> {
    const { body } = await askS3(bucket, { method: "GET", query: { uploads: "" } });
    return body.toString().split("<Upload>").length - 1;
  }

  test("gets a long manifest in parts, which are dropped with the job if its writer dies", async () => {
    const place = { key: "long", name: "_SUCCESS", jobId: "j" };
    const chunks = ["a", "é", "€"].map((letter) => letter.repeat(3_000_001));
    async function* text(dies: boolean): AsyncGenerator<string> {
      yield* chunks;
      if (dies) throw new Error("crashed");
    }
    await expect(writeText(store, place, text(true))).rejects.toThrow("crashed");
    expect([await store.find("long/_SUCCESS"), await openUploads()]).toEqual([undefined, 1]);
    await writeText(store, place, text(false));
    await discardDestination(`s3://${bucket}/long`, "j");
    expect(await openUploads()).toBe(0);
    const { bytes, version } = (await store.find("long/_SUCCESS"))!;
    expect(
      Buffer.from(chunks.join("")).equals(
        await store.read("long/_SUCCESS", { start: 0, end: bytes, version }),
      ),
    ).toBe(true);
  });

  test("stops being uploaded soon after its attempt is stopped, and leaves no uploads", async () => {
    const [out, jobId, stop] = [`s3://${bucket}/stopped`, "stopped", new AbortController()];
    await prepareDestination(out, jobId);
    const task = { stage: "reduce", index: 0 } as const;
    const attempt = { attempt: "a", jobId, out, task, inFolders: false, isShared: false };
    // The first batch shows progress once for each upload that it begins, and then for each part.
    let steps = 0;
    const uploading = uploadOutputs(
      { ...attempt, signal: stop.signal, onProgress: () => void (++steps > 64 && stop.abort("stop")) },
      [await outputInFolders(join(folder, jobId), 100)],
    );
    await expect(uploading).rejects.toBe("stop");
    expect(await openUploads()).toBe(64);
    await discardDestination(out, jobId);
    expect(await openUploads()).toBe(0);
  });

  test("is read by its row groups, and only from the folders that are chosen", async () => {
    const format = parquet({ fields: { day: "string", n: "int32", text: "string" } });
    const table = inFolders(["day"], format);
    const sinks = createSinkFactory();
    await sinks.load?.([table.writer]);
    const sink = sinks.open(table.writer, join(folder, "out", "part"));
    const rows = Array.from({ length: 80_000 }, (_, n) => ({
      n,
      text: `row ${n}`,
      day: n < 70_000 ? "a/b" : "c",
    }));
    for (const row of rows) sink.writeValue(row);
    await sink.settled?.();
    for (const { path } of await takeListed(sink.close()))
      await store.write(`sales/${relative(join(folder, "out"), path)}`, readFileSync(path));
    const chosen = inFolders(["day"], format, { only: { day: ["a/b"] } });
    const found = await rowsOf(chosen.reader, "sales", 100_000);
    expect(found.length).toBe(70_000);
    expect(found.at(-1)).toEqual(rows[69_999]);
    expect((await rowsOf(table.reader, "sales")).length).toBe(rows.length);
    const survey = await surveyInput([`s3://${bucket}/sales`]);
    expect(survey).toMatchObject({ format: "parquet", folders: ["day"] });
    expect(await firstRows(survey, 2)).toEqual(rows.slice(0, 2));
  });

  test("in CSV shows its fields and first rows", async () => {
    await store.write("look/towns.csv", Buffer.from("town;share\nUlm;1,5\nBonn;2,25\n"));
    const survey = await surveyInput([`s3://${bucket}/look/towns.csv`]);
    expect(survey.fields.map(({ type }) => type)).toEqual(["string", "number"]);
    expect(await firstRows(survey, 1)).toEqual([{ town: "Ulm", share: 1.5 }]);
  });

  test("in Arrow's format is read by its record batches", async () => {
    const { reader, writer } = arrow({ fields: { n: "int32" }, compression: "lz4" });
    const sinks = createSinkFactory();
    await sinks.load?.([writer]);
    const sink = sinks.open(writer, join(folder, "numbers"));
    const rows = Array.from({ length: 140_000 }, (_, n) => ({ n }));
    for (const row of rows) sink.writeValue(row);
    await store.write("arrow/numbers.arrow", readFileSync(sink.close().path));
    expect(JSON.stringify(await rowsOf(reader, "arrow", 200_000)) === JSON.stringify(rows)).toBe(true);
  });

  test("without files is read as empty, and one that was never written is not", async () => {
    await publish({ ...(await uploadedJob(`s3://${bucket}/none`)), tasks: [], outputNames: ["sales"] });
    expect(await rowsOf(parquet().reader, "none/sales")).toEqual([]);
    await expect(rowsOf(parquet().reader, "none/seals")).rejects.toMatchObject({ code: "INPUT_NOT_FOUND" });
  });

  test("gets one schema, also if two workers prepare it and a file has several parts", async () => {
    const long = randomBytes(9_000_000).toString("base64");
    const request = await jobWithNotes(`s3://${bucket}/sparse`, [{ long }, { short: true }]);
    await Promise.all([preparePublication(request), preparePublication(request)]);
    await publish({ ...request, warn: ({ text }) => expect.fail(text) });
    const rows = [
      { id: 0, note: { long, short: null } },
      { id: 1, note: { long: null, short: true } },
    ];
    expect(JSON.stringify(await rowsOf(parquet().reader, "sparse")) === JSON.stringify(rows)).toBe(true);
    expect(await openUploads()).toBe(0);
  });

  test("gets a warning if no schema fits the files of all tasks", async () => {
    const warnings: string[] = [];
    await publish({
      ...(await jobWithNotes(`s3://${bucket}/mixed`, [1, "gift"])),
      warn: ({ text }) => warnings.push(text),
    });
    expect(warnings).toEqual([expect.stringMatching(/different schemas.*"note"/)]);
  });

  test("gets a warning if its CSV files have different headers", async () => {
    const warnings: string[] = [];
    const request = await jobWithNotes(`s3://${bucket}/headers`, [undefined, "gift"], csv());
    await publish({ ...request, warn: ({ text }) => warnings.push(text) });
    expect(warnings).toEqual([expect.stringContaining('header ["id"] and another ["id","note"]')]);
  });

  test("is decompressed while it is fetched", async () => {
    for (const [name, text] of Object.entries(packed))
      await store.write(`packed/colours.${name}`, Buffer.from(text, "base64"));
    expect(await rowsOf(textLines().reader, "packed")).toEqual(["red", "blue", "red", "blue"]);
  });
});
