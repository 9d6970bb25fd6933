import { describe, expect, it } from "vitest";
import type { ContestResult, RunUse, Standing } from "../speed/contest.js";
import { memoryTable } from "../speed/memory.js";
import { scaleTable } from "../speed/scale.js";
import { targets } from "../speed/targets.js";
import { targetsTable } from "../speed/targets-table.js";
import { works } from "../speed/works.js";

/** Each run as wall seconds, CPU seconds and megabytes. */
function standing(name: string, ...runs: readonly (readonly [number, number, number])[]): Standing {
  const uses = runs.map(([wallSeconds, cpuSeconds, megabytes]): RunUse => {
    return { wallSeconds, cpuSeconds, memoryBytesPeak: megabytes * 1e6 };
  });
  const wallSeconds = { median: runs[0]![0], min: 0, max: 0 };
  const rest = { megabytesPerSecond: 1, cpuSeconds: 1, memoryBytesPeak: 1, timeRatio: 1 };
  return { name, runs: uses, wallSeconds, ...rest, isAnswerRight: true };
}

function result(title: string, ...standings: readonly Standing[]): ContestResult {
  return { title, inputBytes: 1, inputRecords: 1, repeats: 3, standings, leftOut: [] };
}

describe("the targets", () => {
  it("name contenders that there are", () => {
    const options = { workers: 2, memory: undefined };
    const names = Object.values(works).flatMap((work) =>
      work.contenders(options).map((contender) => `${work.name}: ${contender.name}`),
    );
    const named = targets.flatMap(({ work, of, against = of }) => [`${work}: ${of}`, `${work}: ${against}`]);
    expect(named.filter((name) => !names.includes(name))).toEqual([]);
  });

  it("are held against ratios between runs of one repeat", () => {
    const sort = "fixedRecords + identity()";
    const { rows } = targetsTable([
      result(
        works.sort.title,
        standing(`fanfold, ${sort}`, [2, 5, 1], [4, 4, 1], [2, 5, 1]),
        standing("sort --parallel=2", [4, 1, 1], [12, 1, 1], [2, 1, 1]),
        standing("record path alone", [1, 4, 1], [1, 2, 1], [1, 2, 1]),
      ),
      result(works.startup.title, standing("fanfold, textLines + split", [0.5, 1, 1])),
    ]);
    expect(rows).toEqual([
      [
        `sort: speed of ${sort} against sort --parallel=2`,
        "≥ 1.50×",
        "3.00×",
        "2.00×",
        "1.00×",
        "3.00×",
        "met",
      ],
      [
        `sort: speed of ${sort} against DuckDB SQL, 2 threads`,
        "≥ 1.00×",
        "2.50×",
        "",
        "",
        "",
        "not measured",
      ],
      [
        `sort: CPU time of ${sort} against record path alone`,
        ...["≤ 1.25×", "", "2.00×", "1.25×", "2.50×", "NOT MET"],
      ],
      ["startup: time of textLines + split", "≤ 0.70 s", "0.20 s", "0.50 s", "0.50 s", "0.50 s", "met"],
    ]);
  });
});

describe("a ratio a job", () => {
  it("of memory is between the medians of the two sizes", () => {
    const small = result("", standing("words", [1, 1, 100], [1, 1, 300], [1, 1, 200]));
    const large = result("", standing("words", [1, 1, 220], [1, 1, 220], [1, 1, 900]));
    expect(memoryTable([small, large]).rows).toEqual([["words", "200", "220", "1.10×"]]);
  });

  it("of scale is between one worker's time and that of two", () => {
    const both = result(
      "scale of words",
      standing("words, 2 workers", [2, 1, 1], [1, 1, 1], [1, 1, 1]),
      standing("words, 1 worker", [3, 1, 1], [2, 1, 1], [1.8, 1, 1]),
    );
    const figures = ["scale of words", "2.00", "3.00", "1.80×", "1.50×", "2.00×"];
    expect(scaleTable([{ ...both, slowestCoreShares: [1, 0.5, 0.7] }]).rows).toEqual([[...figures, "0.70×"]]);
    expect(scaleTable([{ ...both, slowestCoreShares: [] }]).rows).toEqual([[...figures, "?"]]);
  });
});
