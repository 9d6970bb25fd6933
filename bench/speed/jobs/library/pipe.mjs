// Copies JSON lines from standard input to standard output through an async step. Then it reports its peak memory in MiB, and the bytes that it wrote to disk.
import { from, jsonLines } from "fanfold";

await from("-", jsonLines())
  .pipelined()
  .mapAsync("copy", async (row) => row, { concurrency: 16 })
  .save("-", jsonLines(), { memoryBytes: Number(process.argv[2]) });
const { maxRSS, fsWrite } = process.resourceUsage();
console.error(JSON.stringify([maxRSS / 1024, fsWrite * 512]));
