import { appendFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { count, definePipeline, textLines } from "fanfold";

/** Rows that end their process, in the kind of step that `params.step` names. */
export default definePipeline({
  name: "fatal-rows",
  reducers: 1,
  inputs: { names: textLines() },
  plan: ({ names }, { params }) => {
    const decode = (name: string): string => {
      appendFileSync(`${params["dir"]}/calls`, `${name}\n`);
      if (name.startsWith("crash")) process.kill(process.pid, "SIGKILL");
      if (name.startsWith("loop")) for (;;);
      if (name === "busy" && readFileSync(`${params["dir"]}/calls`, "utf8").match(/busy/g)!.length < 10)
        process.exit(4);
      if (name === "once" && !existsSync(`${params["dir"]}/once`)) {
        writeFileSync(`${params["dir"]}/once`, "");
        process.exit(3);
      }
      return name;
    };
    const calls = {
      concurrency: 4,
      timeout: "500ms",
      cache: { version: "1" },
      ...(params["onError"] && { onError: (error: Error, name: string) => `${name}: ${error.message}` }),
    } as const;
    const pairs = names.keyBy(String);
    const steps = {
      flatMap: () => names.flatMap((name) => [decode(name)]),
      sorted: () => names.sortBy("sort", String).map(decode),
      counted: () => pairs.reduce("count", count()).map(([name]) => decode(name)),
      joined: () => pairs.join("join", pairs).map(([name]) => decode(name)),
      mapAsync: () => names.mapAsync("decode", async (name) => decode(await name), calls),
      // Whichever of two rows is called first never returns, and the other one crashes.
      hangsFirst: () =>
        names.mapAsync(
          "decode",
          async (name) => {
            if (!name.startsWith("crash")) return name;
            const first = `${params["dir"]}/first`;
            if (!existsSync(first)) writeFileSync(first, name);
            return readFileSync(first, "utf8") === name ? new Promise<string>(() => undefined) : decode(name);
          },
          calls,
        ),
      mapBatches: () => names.mapBatches("decode", (batch) => batch.map(decode), { ...calls, size: 8 }),
    };
    return { done: steps[params["step"] as keyof typeof steps]().write(textLines()) };
  },
});
