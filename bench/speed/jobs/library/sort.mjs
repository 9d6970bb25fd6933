import { ok } from "node:assert";
import { from } from "fanfold";

let [rows, last] = [0, 0];
for await (const { cents } of from(process.argv[2])
  .orderBy("cents")
  .iterate({ memoryBytes: Number(process.argv[3]) })) {
  ok(cents >= last);
  [rows, last] = [rows + 1, cents];
}
console.log(JSON.stringify([rows, process.resourceUsage().maxRSS / 1024]));
