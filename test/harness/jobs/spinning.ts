import { defineJob, type Emit, textLines, tsv } from "fanfold";
import { spinUntilOpen as spin } from "./spin.js";

/** It has the name of the function that it calls, so the bundler renames one of them. */
function spinUntilOpen(gate: string): number {
  console.error(`spinning in process ${process.pid}`);
  return spin(gate);
}

export default defineJob({
  name: "spinning",
  input: textLines(),
  map(gate, emit: Emit<string, number>) {
    emit(gate, spinUntilOpen(gate));
  },
  output: tsv(),
});
