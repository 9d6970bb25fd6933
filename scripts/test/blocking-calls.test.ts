import { expect, it } from "vitest";
import { blockingBreaches } from "../blocking-calls.js";

it.each([
  ["daemon", 'import {\n  constants,\n  rmSync as remove,\n} from "node:fs";', 1],
  ["pool", 'import fs from "node:fs";', 1],
  ["shuffle", 'import { outputError, removeTree, type Steps } from "@fanfold/stores";', 1],
  ["daemon", 'import { listInputs } from "../storage/list-inputs.js";', 1],
  ["daemon", 'import { rm } from "node:fs/promises";\nimport type { Table } from "@fanfold/tables";', 0],
  ["disk", 'import { rmSync } from "node:fs";', 0],
])("in a worker's %s, %j has %i blocking calls", (folder, code, count) => {
  expect(blockingBreaches(`packages/worker/src/${folder}/new.ts`, code)).toHaveLength(count);
});
