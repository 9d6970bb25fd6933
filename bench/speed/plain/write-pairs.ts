/** Writes lines, many at a time. */
import { closeSync, openSync, writeSync } from "node:fs";

const chunkChars = 1024 * 1024;

export interface Lines {
  write(line: string): void;
  close(): void;
}

export function openLines(path: string): Lines {
  const file = openSync(path, "w");
  let text = "";
  return {
    write(line) {
      text += line;
      if (text.length < chunkChars) return;
      writeSync(file, text);
      text = "";
    },
    close() {
      writeSync(file, text);
      closeSync(file);
    },
  };
}

/** Writes `key<TAB>value` lines. */
export function writePairs(path: string, pairs: Iterable<readonly [key: string, value: unknown]>): void {
  const lines = openLines(path);
  for (const [key, value] of pairs) lines.write(`${key}\t${String(value)}\n`);
  lines.close();
}
