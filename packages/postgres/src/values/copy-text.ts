/** The text format of COPY: a line for each row, tabs between columns, `\N` for null. */

const escapes: Readonly<Record<string, string>> = {
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
  v: "\v",
};

/** Decodes the escapes in one column of a row; `undefined` for null. */
export function decodedColumn(column: string): string | undefined {
  if (!column.includes("\\")) return column;
  if (column === "\\N") return undefined;
  return column.replaceAll(/\\(.)/gs, (_, letter: string) => escapes[letter] ?? letter);
}

export function encodedColumn(text: string | null): string {
  if (text === null) return "\\N";
  if (!/[\\\n\r\t]/.test(text)) return text;
  return text
    .replaceAll("\\", "\\\\")
    .replaceAll("\n", "\\n")
    .replaceAll("\r", "\\r")
    .replaceAll("\t", "\\t");
}

/** Yields the lines of a byte stream, in one array per chunk. */
export async function* linesOf(
  chunks: AsyncIterable<Buffer>,
): AsyncGenerator<readonly string[], void, undefined> {
  let rest: Buffer[] = [];
  for await (const chunk of chunks) {
    const end = chunk.lastIndexOf(0x0a);
    if (end < 0) {
      rest.push(chunk);
      continue;
    }
    const whole = chunk.subarray(0, end);
    yield (rest.length === 0 ? whole : Buffer.concat([...rest, whole])).toString("utf8").split("\n");
    rest = end + 1 === chunk.length ? [] : [chunk.subarray(end + 1)];
  }
}
