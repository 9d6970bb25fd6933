/** The speed that Fanfold aims at, next to others; `pnpm bench peers` says how it stands to these. */
import type { WorkName } from "./works.js";

export interface Target {
  readonly work: WorkName;
  /** Contenders by their names in `works.ts`. */
  readonly of: string;
  readonly against?: string;
  /**
   * `speed`: so many times as fast as the other, at least. `cpu`: so many times the other's CPU time, at most. `seconds`:
   * wall time, at most.
   */
  readonly measure: "speed" | "cpu" | "seconds";
  readonly figure: number;
  /** What is hoped for beyond. Targets with a goal are those of `pnpm bench headline`. */
  readonly goal?: number;
}

const plain = "plain Node, 1 process";
const duckDb = "DuckDB SQL, 2 threads";
const pathAlone = "record path alone";
const split = "fanfold, textLines + split";
const userMap = "fanfold, words() + user map";
const countEach = "fanfold, words() + countEach()";
const sort = "fanfold, fixedRecords + identity()";
const json = "fanfold, jsonLines";
const fields = "fanfold, declared fields + keyBy()";
const stations = "fanfold, declared fields + all()";
const index = "fanfold, offsets by word";

export const targets: readonly Target[] = [
  { work: "words", of: split, against: plain, measure: "speed", figure: 3 },
  { work: "words", of: userMap, against: duckDb, measure: "speed", figure: 0.65, goal: 1 },
  { work: "words", of: split, against: duckDb, measure: "speed", figure: 0.5, goal: 1 },
  { work: "words", of: countEach, against: duckDb, measure: "speed", figure: 1.2, goal: 2.6 },
  { work: "words", of: countEach, against: "mawk", measure: "speed", figure: 12 },
  { work: "sort", of: sort, against: "sort --parallel=2", measure: "speed", figure: 1.5, goal: 3 },
  { work: "sort", of: sort, against: duckDb, measure: "speed", figure: 1, goal: 2.5 },
  { work: "lean-sort", of: sort, against: "sort --parallel=2", measure: "speed", figure: 1 },
  { work: "json", of: fields, against: duckDb, measure: "speed", figure: 0.7, goal: 1.2 },
  { work: "small-json", of: fields, against: duckDb, measure: "speed", figure: 0.6, goal: 1.2 },
  { work: "stations", of: stations, against: duckDb, measure: "speed", figure: 1, goal: 1.5 },
  { work: "stations", of: stations, against: "1BRC solution in Node", measure: "speed", figure: 1, goal: 1 },
  { work: "join", of: "fanfold, definePipeline", against: duckDb, measure: "speed", figure: 1, goal: 1 },
  { work: "json", of: json, against: "Dask bag, 2 processes", measure: "speed", figure: 2 },
  { work: "index", of: index, against: plain, measure: "speed", figure: 2 },
  { work: "words", of: split, against: pathAlone, measure: "cpu", figure: 1.25 },
  {
    ...{ work: "words", of: countEach, against: "record path alone, words() + countEach()" },
    ...{ measure: "cpu", figure: 1.25 },
  },
  { work: "sort", of: sort, against: pathAlone, measure: "cpu", figure: 1.25 },
  { work: "json", of: fields, against: "record path alone, keyBy()", measure: "cpu", figure: 1.25 },
  { work: "index", of: index, against: pathAlone, measure: "cpu", figure: 1.25 },
  { work: "startup", of: split, measure: "seconds", figure: 0.7, goal: 0.2 },
];
