/** Links between pages, `from to` a line: each page has as many as any other, and few pages get most of them. */
import { Random } from "./random.js";
import type { RecordGenerator } from "./record-generator.js";
import { ZipfSampler } from "./zipf-sampler.js";

const pageCount = 50_000;
const firstPage = 100_000;

export function graph(seed: number): RecordGenerator {
  const random = new Random(seed);
  const sampler = new ZipfSampler(pageCount, random);
  return {
    write(target, at) {
      const line = `${firstPage + random.below(pageCount)} ${firstPage + sampler.next()}\n`;
      return at + target.write(line, at, "latin1");
    },
  };
}
