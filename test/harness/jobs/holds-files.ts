/** Each reduce task keeps a hundred files open, as user code may, while map outputs are merged for it. */
import { openSync } from "node:fs";
import { defineJob, type Emit, textLines, tsv } from "fanfold";

const held: number[] = [];

export default defineJob({
  name: "holds-files",
  input: textLines(),
  map(line, emit: Emit<string, string>) {
    emit(line, line);
  },
  reduce(word, lines, emit: Emit<string, number>) {
    while (held.length < 100) held.push(openSync("/dev/null", "r"));
    let count = 0;
    for (const _line of lines) count += 1;
    emit(word, count);
  },
  output: tsv(),
});
