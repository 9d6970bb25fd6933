import { execFile } from "node:child_process";
import { promisify } from "node:util";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { copyBuffer } from "../src/index.js";

const records = new URL("../dist/index.js", import.meta.url).href;

/**
 * Makes a garbage collection begin inside `call`, and discard the optimized code that runs it: the buffers that `call` moves
 * off the heap cross V8's limit of 64 MiB for external memory, and the code depends on the shape of a row that has died.
 */
const programOf = (call: string): string => `
  import { copyBuffer, KeyEncoder, ValueEncoder } from ${JSON.stringify(records)};
  import { decimalKey } from ${JSON.stringify(new URL("codec/decimal-key.js", records).href)};
  const [keys, values, large, decimal] = [new KeyEncoder(), new ValueEncoder(), Buffer.alloc(1000), { units: 10n ** 50n + 1n, scale: 2 }];
  keys.encode("x".repeat(50));
  values.encode("x".repeat(50));
  const kept = [];
  function work(row) {
    const small = Buffer.alloc(64);
    kept.push(small, ${call});
    return row.value;
  }
  gc();
  let dying = { ["unique" + Math.random()]: 1, value: 1 };
  %PrepareFunctionForOptimization(work);
  for (let i = 0; i < 200; i++) work(i % 2 === 0 ? dying : { value: 1 });
  %OptimizeFunctionOnNextCall(work);
  work(dying);
  gc();
  dying = undefined;
  kept.push(new ArrayBuffer(63.75 * 2 ** 20));
  const isOptimized = () => %ActiveTierIsTurbofan(work);
  const before = isOptimized();
  for (let i = 0; i < 20_000; i++) work({ value: 1 });
  console.log(before, isOptimized());
`;

const flags = [
  "--allow-natives-syntax",
  "--expose-gc",
  "--no-incremental-marking",
  "--no-concurrent-recompilation",
  "--retain-maps-for-n-gc=0",
  "--stress-inline",
  "--input-type=module",
];

// In Node 26, `small.copy(large)` aborts the process here.
it.each([
  "copyBuffer(small, large)",
  "copyBuffer(large, small)",
  "keys.copy()",
  "values.copy()",
  "decimalKey(decimal)",
])("survives a garbage collection in %s", async (call) => {
  const { stdout } = await promisify(execFile)(process.execPath, [...flags, "-e", programOf(call)]);
  // Otherwise the code was not optimized or not discarded, and the test has shown nothing.
  expect(stdout).toBe("true false\n");
});

it("copies as Buffer#copy does, also within one buffer", async () => {
  const [size, position] = [fc.nat(130), fc.option(fc.nat(140), { nil: undefined })];
  const outcomeOf = (copy: typeof copyBuffer, sizes: number[], range: (number | undefined)[]): unknown => {
    const [source, target = source] = sizes.map((length, side) =>
      Buffer.alloc(length).map((_, i) => i + side),
    );
    try {
      return [copy(source as Buffer, target as Buffer, ...range), target];
    } catch (error) {
      return (error as NodeJS.ErrnoException).code;
    }
  };
  await fc.assert(
    fc.property(
      fc.array(size, { minLength: 1, maxLength: 2 }),
      fc.tuple(position, position, position),
      (sizes, range) => {
        const expected = outcomeOf((source, target, ...rest) => source.copy(target, ...rest), sizes, range);
        expect(outcomeOf(copyBuffer, sizes, range)).toEqual(expected);
      },
    ),
  );
});
