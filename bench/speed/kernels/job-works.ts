/** All kernels of a job at once: its whole record path, which without any does everything in JavaScript. */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { runRecordPath } from "../record-path.js";
import type { KernelInput, KernelWork } from "./kernel-work.js";

export const jobWorks: readonly KernelWork[] = [
  jobWork("words", "words", "word count by split"),
  jobWork("words-user", "words", "word count by words() and a map function"),
  jobWork("words-kernel", "words", "word count by words() and countEach()"),
  jobWork("json-user", "logs", "sums by declared fields and a map function"),
  jobWork("json-kernel", "logs", "sums by declared fields and keyBy()"),
  jobWork("sort", "records", "sort of lines by functions"),
  jobWork("sort-fixed", "records", "sort of fixed records by identity()"),
  jobWork("inverted-index", "words", "inverted index"),
];

function jobWork(job: string, input: "words" | "logs" | "records", about: string): KernelWork {
  return {
    name: "all",
    about,
    isWithoutAny: true,
    prepare: (files: KernelInput) => {
      const output = join(files.dir, "output");
      const request = { job, input: files[input], output, partitions: 4 };
      return () => ({
        run: () => runRecordPath(request, (_name, phase) => phase()),
        answer: () => digestOf(output),
      });
    },
  };
}

function digestOf(folder: string): string {
  const hash = createHash("sha256");
  for (const name of readdirSync(folder).sort()) hash.update(readFileSync(join(folder, name)));
  return hash.digest("hex");
}
