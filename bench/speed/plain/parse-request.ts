/** The user's function in the `logs` workload. `peers/parse_logs.py` has the same in Python. */

export interface Request {
  /** The path without its query, and with `:id` for numbers. */
  readonly route: string;
  readonly status: number;
  readonly browser: string;
  readonly bytes: number;
}

const combinedFormat =
  /^(\S+) \S+ \S+ \[([^\]]+)\] "(\w+) ([^ ?"]+)[^"]*" (\d{3}) (\d+|-) "[^"]*" "([^"]*)"$/;
const browsers: readonly (readonly [name: string, pattern: RegExp])[] = [
  ["bot", /bot|crawler|spider/i],
  ["Firefox", /Firefox\/\d/],
  ["Chrome", /Chrome\/\d/],
  ["Safari", /Safari\/\d/],
];

/** Returns undefined for a line that is not in the combined log format. */
export function parseRequest(line: string): Request | undefined {
  const match = combinedFormat.exec(line);
  if (match === null) return undefined;
  return {
    route: match[4]!.replace(/\/\d+(?=\/|$)/g, "/:id"),
    status: Number(match[5]),
    browser: browsers.find(([, pattern]) => pattern.test(match[7]!))?.[0] ?? "other",
    bytes: match[6] === "-" ? 0 : Number(match[6]),
  };
}
