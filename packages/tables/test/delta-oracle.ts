/** Places for Delta tables, and the package `deltalake` to read and write them. */
import { join } from "node:path";
import { temporaryFolder } from "../../formats/test/files.js";
import { pythonAnswers } from "../../formats/test/python.js";
import { fastDisk } from "./fast-disk.js";

/** In memory, because each commit syncs its files. */
export const folder: string = temporaryFolder(fastDisk);
let tables = 0;
export const newPath = (): string => join(folder, `table ${++tables}`);

const ask = pythonAnswers<object, unknown>(`
import datetime, decimal, pyarrow as pa, pyarrow.parquet as pq
from deltalake import *
def query(path, sql, version=None):
    return pa.table(QueryBuilder().register("t", DeltaTable(path, version=version)).execute(sql).read_all()).to_pylist()
def answer(request):
    scope = {**globals(), **request}
    exec(request["code"], scope)
    return scope.get("result")
`);
export const python = (path: string, code: string, more: object = {}): Promise<unknown> =>
  ask({ path, code, ...more });
export const logPath = (path: string, version: number): string =>
  join(path, "_delta_log", `${String(version).padStart(20, "0")}.json`);
