import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { hasPython, pythonAnswers } from "../../formats/test/python.js";

const warningsOf = pythonAnswers<object, string[]>(`
import runpy
settings = runpy.run_path(${JSON.stringify(fileURLToPath(new URL("../spark/fanfold_settings.py", import.meta.url)))})
def answer(request):
    return settings["warnings_of"](request["conf"], request["order"])`);

describe.skipIf(!hasPython(["runpy"], "the checks of Spark's settings"))("Spark's settings", () => {
  const order = { makesCalls: false, taskMebibytes: 456 };
  const yarn = { "spark.master": "yarn", "spark.executor.cores": "4" };

  it("get a warning if the tasks of an executor exceed its overhead", async () => {
    expect(await warningsOf({ conf: { ...yarn, "spark.executor.memory": "8g" }, order })).toEqual([
      expect.stringMatching(/may need 1824 MiB .* gives them 819 MiB.*memoryOverhead=2208m/),
    ]);
  });

  it.each([
    { ...yarn, "spark.executor.memoryOverhead": "2G" },
    { ...yarn, "spark.executor.memoryOverhead": "1000", "spark.task.cpus": "2" },
    { "spark.master": "k8s://127.0.0.1", "spark.executor.memory": "2g" },
    { "spark.master": "local[8]", "spark.speculation": "true" },
  ])("get none for %o", async (conf) => expect(await warningsOf({ conf, order })).toEqual([]));

  it("get a warning if speculation would repeat calls", async () => {
    const request = { conf: { "spark.speculation": "true" }, order: { ...order, makesCalls: true } };
    expect(await warningsOf(request)).toEqual([expect.stringContaining("spark.speculation=false")]);
  });
});
