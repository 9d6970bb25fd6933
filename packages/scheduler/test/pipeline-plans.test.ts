import { describe, expect, it } from "vitest";
import { JobTable } from "../src/index.js";
import { Driver } from "./driver.js";
import { dataOf, digest, from, joining, looping, reader, specOf } from "./plans.js";
import { spec } from "./specs.js";

describe("a plan of many stages", () => {
  it("tells each task which partitions it reads, of all exchanges of a stage, and values whole", () => {
    const driver = new Driver({
      list: () => ({
        splits: [
          { ranges: [], source: 0 },
          { ranges: [], source: 0 },
          { ranges: [], source: 1 },
        ],
      }),
    });
    driver.join("w1", 8);
    driver.submit(specOf(joining, ["2", "1"]));
    while (driver.running().length > 0) {
      const assignment = driver.running()[0]!;
      driver.finish(assignment, assignment.attempt.stage === 3 ? {} : { segment: dataOf(assignment) });
    }
    expect(driver.job().state).toBe("succeeded");
    const reads = driver
      .effectsOf("assignTask")
      .filter(({ assignment }) => assignment.attempt.stage >= 2)
      .map(({ assignment }) => [assignment.partition, assignment.reads] as const)
      .sort(([, a], [, b]) => a!.length - b!.length || a!.at(-1)!.partition - b!.at(-1)!.partition);
    expect(reads).toEqual([
      [0, [{ stage: 0, tasks: 2, partition: 0 }]],
      ...[0, 1].map((task) => [
        task,
        [
          { stage: 2, tasks: 1, partition: 0 },
          { stage: 0, tasks: 2, partition: 1 + task },
          { stage: 1, tasks: 1, partition: task },
        ],
      ]),
    ]);
  });

  it("lets a task of another branch finish, although an earlier stage has no slot", () => {
    const splits = [0, 1].map((source) => ({ ranges: [], source }));
    const driver = new Driver({ list: () => ({ splits }) });
    const maps = [0, 1].map((id) => ({ ...joining.stages[1]!, id, input: joining.stages[id]!.input }));
    const last = reader(4, [from(2), from(3)], { output: { type: "sink" } });
    const stages = [...maps, reader(2, [from(0)]), reader(3, [from(1)]), last];
    const stageOn = (workerId: string): number => driver.running(workerId)[0]!.attempt.stage;
    const finishOn = (workerId: string): void => {
      const assignment = driver.running(workerId)[0]!;
      driver.finish(assignment, { segment: dataOf(assignment) });
    };
    driver.join("w1", 1);
    driver.submit(specOf({ digest, stages }, ["1", "1"]));
    driver.join("w2", 1);
    finishOn("w2");
    driver.send({ type: "workerDraining", workerId: "w1" });
    expect([stageOn("w1"), stageOn("w2")]).toEqual([0, 3]);
    finishOn("w1");
    expect(driver.effectsOf("stopAttempt")).toEqual([]);
    finishOn("w2");
    expect(stageOn("w2")).toBe(2);
  });

  it("skips the rounds of a loop after the one that ended it, and stops what they have begun", () => {
    const driver = new Driver();
    driver.join("w1", 4);
    driver.submit(specOf(looping(4)));
    const seen = new Set<number>();
    while (driver.running().length > 0) {
      const assignment = driver.running()[0]!;
      const { stage } = assignment.attempt;
      seen.add(stage);
      const isLast = stage === driver.job().stages.length - 1;
      driver.finish(assignment, {
        ...(isLast ? {} : { segment: dataOf(assignment) }),
        ...(stage === 4 ? { endsLoop: true as const } : {}),
      });
    }
    expect(driver.job().state).toBe("succeeded");
    expect([...seen]).toEqual([0, 1, 2, 3, 4, 9]);
    expect(driver.job().stages.flatMap(({ isSkipped }, id) => (isSkipped ? [id] : []))).toEqual([5, 6, 7, 8]);
    const last = driver.effectsOf("assignTask").at(-1)!.assignment;
    expect(last.reads).toMatchObject([{ stage: 4 }]);
    const taken = driver.table.toSnapshot();
    expect(JobTable.fromSnapshot(taken).checksum()).toBe(driver.table.checksum());
  });

  it("fails, and does not wait, if a stage reads only a round that was skipped", () => {
    const { stages } = looping(3);
    const last = reader(7, [from(6)], { output: { type: "sink" } });
    const driver = new Driver();
    driver.join("w1", 4);
    const { options } = spec(3, 1);
    driver.submit({ ...specOf({ digest, stages: [...stages.slice(0, -1), last] }), options });
    while (driver.running().length > 0 && driver.job().state === "running") {
      const assignment = driver.running()[0]!;
      const ends = assignment.attempt.stage === 2 ? { endsLoop: true as const } : {};
      driver.finish(assignment, { segment: dataOf(assignment), ...ends });
    }
    expect(driver.job()).toMatchObject({ state: "failed", error: { code: "JOB_INVALID" } });
    expect(driver.job().error?.message).toContain("its loop ended before that round");
  });

  it("keeps the outputs of the last rounds alone, however many there are", () => {
    const driver = new Driver();
    driver.join("w1", 4);
    driver.submit(specOf(looping(30)));
    let most = 0;
    while (driver.running().length > 0) {
      const assignment = driver.running()[0]!;
      const isLast = assignment.attempt.stage === driver.job().stages.length - 1;
      driver.finish(assignment, isLast ? {} : { segment: dataOf(assignment) });
      const kept = driver.job().stages.filter((stage) => stage.done > 0 && !stage.isDropped);
      most = Math.max(most, kept.length);
    }
    expect(driver.job().state).toBe("succeeded");
    expect(most).toBeLessThanOrEqual(5);
    expect(driver.effectsOf("dropOutputs").length).toBeGreaterThan(50);
  });

  it("ends right though workers die in every stage, and their outputs with them", () => {
    let remade = 0;
    for (let seed = 1; seed <= 60; seed += 1) {
      let state = seed;
      const below = (limit: number): number => {
        state = (state * 48_271) % 2_147_483_647;
        return state % limit;
      };
      const driver = new Driver();
      for (const name of ["a", "b", "c"]) driver.join(name, 2);
      driver.submit(specOf(looping(3)));
      let deaths = 0;
      for (let step = 0; driver.running().length > 0; step += 1) {
        expect(step, `seed ${seed} goes on and on`).toBeLessThan(2_000);
        if (below(12) === 0 && deaths < 25) {
          deaths += 1;
          driver.join(`w${deaths}`, 2);
          const alive = [...driver.workers.values()].filter((worker) => worker.isConnected);
          driver.kill(alive[below(alive.length)]!.info.workerId);
          continue;
        }
        const all = driver.running().filter((assignment) => driver.canEnd(assignment));
        const assignment = all[below(all.length)]!;
        const isLast = assignment.attempt.stage === driver.job().stages.length - 1;
        driver.finish(assignment, isLast ? {} : { segment: dataOf(assignment) });
      }
      expect(driver.job().error, `seed ${seed}`).toBeUndefined();
      expect(driver.job().state, `seed ${seed}`).toBe("succeeded");
      const dropped = new Set(driver.effectsOf("dropOutputs").map(({ stage }) => stage));
      remade += driver.job().stages.filter((stage, id) => dropped.has(id) && stage.remade > 0).length;
    }
    // Outputs of old rounds, which were made again for the sake of later ones.
    expect(remade).toBeGreaterThan(0);
  });

  it("says by its name which step has failed", () => {
    const driver = new Driver();
    driver.join("w1", 1);
    const stage = { ...joining.stages[0]!, name: "read the books", output: { type: "sink" } } as const;
    driver.submit({
      ...specOf({ digest, stages: [stage] }),
      options: { ...spec(1, 1).options, maxAttempts: 1 },
    });
    driver.fail(driver.running()[0]!);
    expect(driver.job().error?.message).toMatch(/^task \d of "read the books" failed/);
  });

  it.each([
    ["reads what comes later", reader(0, [from(1)])],
    ["reads an exchange that is not there", reader(1, [from(0, 2)])],
    ["does not wait for what it reads", reader(1, [from(0)], { after: [] })],
    ["reads nothing in the place of something", reader(1, [{ from: [] }])],
  ])("is refused where a stage %s", (_, stage) => {
    const driver = new Driver();
    const stages = stage.id === 0 ? [stage] : [joining.stages[0]!, stage];
    driver.join("w1", 1);
    const sink = reader(stages.length, [from(0)], { output: { type: "sink" } });
    const id = driver.submit(specOf({ digest, stages: [...stages, sink] }));
    expect(driver.replies.get(id)).toMatchObject({ ok: false, error: { code: "JOB_INVALID" } });
  });
});

it("a table that was put down in format 3, without what pipelines need, is read as it was", () => {
  const driver = new Driver();
  driver.join("w1", 2);
  driver.submit(spec(3, 2));
  driver.finish(driver.running()[0]!);
  const taken = driver.table.toSnapshot();
  const table = JobTable.fromSnapshot({ ...taken, version: 3 });
  expect(table.toSnapshot()).toEqual(taken);
  expect(table.job("job-1")?.stages.map(({ done, isSkipped }) => [done, isSkipped])).toEqual([
    [1, false],
    [0, false],
  ]);
});
