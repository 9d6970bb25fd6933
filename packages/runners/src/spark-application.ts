/** Runs a packed job in the Spark context whose driver has started this process (`fanfold_application.py`). */
import { Socket } from "node:net";
import { createInterface } from "node:readline";
import type { Engine, EngineEnd } from "./engine.js";
import { type EngineLine, formatLine, parseLine } from "./engine-lines.js";
import { errorLines } from "./supervisor/start-process.js";

interface Driver {
  /** The descriptor of the socket to the driver. */
  readonly fd: number;
  readonly key: string;
  readonly attempt: number | null;
}

/** @param description the JSON of a `Driver` */
export function sparkApplication(description: string): Engine {
  const { fd, key, attempt } = JSON.parse(description) as Driver;
  const link = new Socket({ fd });
  let listener: (line: EngineLine) => void = () => undefined;
  createInterface({ input: link })
    .on("line", (text) => {
      const line = parseLine(text);
      if (line !== undefined) listener(line);
    })
    .on("error", () => undefined);
  const closed = new Promise<EngineEnd>((resolve) =>
    link.once("close", () => resolve({ isDone: false, how: "its driver has ended" })),
  );
  const send = (line: EngineLine): void => void link.write(formatLine(line), () => undefined);
  return {
    name: "Spark",
    runsLoops: true,
    takesSecrets: true,
    ...(attempt !== null && { attempt: { key, number: attempt } }),
    check: () => undefined,
    start(folder, { onLine }) {
      let refusal: string | undefined;
      const answered = new Promise<EngineEnd>((resolve) => {
        listener = (line) => {
          const { kind, text } = line;
          if (kind === "refusal") refusal = text;
          else if (kind === "failed") resolve({ isDone: false, how: errorLines(text) });
          else if (kind !== "done") onLine(line);
          else resolve({ isDone: refusal === undefined, how: kind, ...(refusal && { refusal }) });
        };
      });
      const ended = Promise.race([answered, closed]);
      send({ kind: "run", text: folder });
      return {
        ended,
        async stop() {
          send({ kind: "stop", text: "" });
          await ended;
        },
      };
    },
  };
}
