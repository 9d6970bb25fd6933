/** Keeps knowledge of past releases in the migrations, so that all other code knows only today's forms. */
import { basename } from "node:path";

/** Other programs' versions, such as 0.15.6, and addresses do not match. */
const releaseNumber = /(?<![\w.])0\.[1-9]\d*\.0(?!\.?\d)|\b(?:[Rr]eleases?|Fanfold) 0\.\d+/;

/** Returns a message for each line that names a release, in code or a comment. A file may declare the present version. */
export function releaseBreaches(file: string, text: string, version: string): readonly string[] {
  if (basename(file).startsWith("upgrade-")) return [];
  return text.split("\n").flatMap((line, at) => {
    const [found] = releaseNumber.exec(line) ?? [];
    if (found === undefined || line.endsWith(`ersion = "${version}";`)) return [];
    return `${file}:${at + 1}: names ${found}; convert what a release has stored in a file named upgrade-*.ts`;
  });
}
