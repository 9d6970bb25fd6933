import { parquet } from "fanfold";
import { worksOn } from "./works.mjs";

const [work, form, memory] = process.argv.slice(2);
const [rows, writer] = worksOn(form)[work]();
const options = memory === undefined ? {} : { memoryBytes: Number(memory) };
await rows.save(writer === undefined ? "out/rows.parquet" : "out/rows", writer ?? parquet(), options);
