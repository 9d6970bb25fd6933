/** Each line is a map task that emits `pairs` random values over `keys` keys. Maps and keys take a given time, and maps note their runs. */
import { createHash } from "node:crypto";
import { appendFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { defineJob, type Emit, textLines, tsv } from "fanfold";

export default defineJob({
  name: "timed-tasks",
  input: textLines(),
  async map(line, emit: Emit<number, string>, { params }) {
    const { notes, mapMs = 0, pairs = 1, keys = 1, valueChars = 1 } = params as Record<string, string>;
    if (notes !== undefined) appendFileSync(notes, `${line}\n`);
    if (Number(mapMs) > 0) await sleep(Number(mapMs));
    const chars = Number(valueChars);
    const random = createHash("shake128", { outputLength: Number(pairs) * chars })
      .update(line)
      .digest("base64");
    for (let pair = 0; pair < Number(pairs); pair += 1)
      emit((Number(line) + pair) % Number(keys), random.slice(pair * chars, (pair + 1) * chars));
  },
  async reduce(key, values, emit: Emit<number, number>, { params }) {
    let count = 0;
    for (const _value of values) count += 1;
    const keyMs = Number(params["keyMs"] ?? 0);
    if (keyMs > 0) await sleep(keyMs);
    emit(key, count);
  },
  output: tsv(),
});
