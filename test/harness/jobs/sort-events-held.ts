/** The same sort, in which one task of the last stage waits until the test's home has the file `release`. */
import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { parquet } from "fanfold";
import { sorted } from "./sort-events.js";

const pause = new Int32Array(new SharedArrayBuffer(4));

export default sorted
  .filter(({ id }) => {
    while (id === 0 && !existsSync(join(homedir(), "release"))) Atomics.wait(pause, 0, 0, 20);
    return true;
  })
  .write(parquet());
