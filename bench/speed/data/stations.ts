/** Readings of weather stations as rows of CSV without a header: `name;degrees`, as the One Billion Row Challenge has them. */
import { Random } from "./random.js";
import type { RecordGenerator } from "./record-generator.js";

const stationCount = 413;
const syllables = ["ka", "lo", "mi", "ren", "stad", "ville", "São ", "burg", "an", "to", "u"] as const;

export function stations(seed: number): RecordGenerator {
  const random = new Random(seed);
  // Each has a climate of its own, so that their answers differ.
  const all = Array.from({ length: stationCount }, (_, index) => ({
    name: `${nameOf(random)}${index}`,
    mean: random.below(500) - 100,
  }));
  return {
    write(target, at) {
      const { name, mean } = all[random.below(stationCount)]!;
      const tenths = mean + random.below(200) + random.below(200) - 200;
      return at + target.write(`${name};${(tenths / 10).toFixed(1)}\n`, at, "utf8");
    },
  };
}

function nameOf(random: Random): string {
  return Array.from({ length: 1 + random.below(4) }, () => syllables[random.below(syllables.length)]).join(
    "",
  );
}
