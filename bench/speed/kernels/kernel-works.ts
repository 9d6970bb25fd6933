import { jobWorks } from "./job-works.js";
import type { KernelWork } from "./kernel-work.js";
import { mapWorks } from "./map-works.js";
import { reduceWorks } from "./reduce-works.js";
import { sortWorks } from "./sort-works.js";
import { tableWorks } from "./table-works.js";

/** In the order of a record's way, and then whole jobs. */
export const kernelWorks: readonly KernelWork[] = [
  ...mapWorks,
  ...tableWorks,
  ...sortWorks,
  ...reduceWorks,
  ...jobWorks,
];
