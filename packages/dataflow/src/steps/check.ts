/**
 * A check is two sums by key. The key `null` counts all rows, `[rule, example, file]` those that fail a rule, and `[null, …values]`
 * those with the same unique fields. Rows are counted only through `emit`, so that a skipped record is undone here too.
 */
import {
  asDate,
  Decimal,
  describeThrown,
  FanfoldError,
  ownField,
  sum,
  warnJob,
  withoutQuery,
} from "@fanfold/job";
import type { StepOf } from "@fanfold/planner";
import { encodeForHash } from "@fanfold/records";
import { digestOf } from "../calls/call-keys.js";
import { type OperatorKind, pairsTo } from "../codegen/operator.js";
import { isThenable } from "../pace.js";
import type { Shuffle } from "../shuffle-spec.js";
import { printKey, printRow } from "../user-error.js";

const examplesMax = 3;
/** Only the first broken rules show their rows, which bounds the size of the error. */
const rulesWithExamplesMax = 8;
const filesMax = 5;
const textCharsMax = 240;
const summed = (): Shuffle => ({ reduce: sum() as Shuffle["reduce"] });

export const check: OperatorKind<StepOf<"check">> = {
  shuffle: summed,
  write({ name, runs, unique }, undoable, { task, stage, pipeline }, exchange) {
    const isShared = task.skipsBadRecords && stage.exchanges.length + stage.outputs.length > 1;
    // Only a plan that was made for skipping gives a check its own stage.
    if (isShared && !pipeline.runsOnce)
      throw new FanfoldError(
        "USAGE",
        `A skipped record could escape "${name}", because the job was planned without --skip-bad-records. Submit it again with that option.`,
        { details: { retry: "never" } },
      );
    // In a shared stage, a row must count even if a later step fails on it.
    const emit = isShared ? task.finalEmits[stage.exchanges.indexOf(exchange)]! : undoable;
    const head = pipeline.steps[stage.head]!;
    const readsFiles =
      head.type === "input" && !stage.isStored && pipeline.sources[head.source]!.reader.kind !== "source";
    const file = (): string => (readsFiles ? withoutQuery(task.context.split.path) : "");
    const failures = runs.map(() => 0);
    return {
      push(row) {
        emit(null, 1);
        if (unique.length > 0)
          emit([null, ...unique.map((field) => keyPartOf(ownField(Object(row), field)))], 1);
        for (const [rule, run] of runs.entries()) {
          const remark = failureOf(run, row);
          if (remark !== undefined)
            emit(
              failures[rule]!++ < examplesMax
                ? [rule, shortened(printRow(row) + remark), file()]
                : [rule, ""],
              1,
            );
        }
      },
    };
  },
  read({ name, rules, unique }, next, { context }) {
    const pass = pairsTo(next);
    const count = (rule: string, rows: number): void => context.counters.add(`${name}: ${rule}`, rows);
    let repeatedKeys = 0;
    return {
      take(key, value) {
        const [parts, rows] = [key as readonly unknown[] | null, value as number];
        if (parts?.[0] !== null) {
          count(parts === null ? "rows" : rules[parts[0] as number]!, rows);
          pass(key, rows);
        } else if (rows > 1) {
          const values = (): string =>
            unique.map((field, n) => `${field} ${printKey([parts[n + 1]].flat()[0])}`).join(", ");
          count(rules.at(-1)!, rows);
          pass(
            [
              rules.length - 1,
              repeatedKeys++ < examplesMax ? shortened(`${rows} rows with ${values()}`) : "",
            ],
            rows,
          );
        }
      },
      end() {
        for (const rule of ["rows", ...rules]) count(rule, 0);
        return false;
      },
    };
  },
};

/** Returns `undefined` if the row passes, or else a remark for the report. An error must not escape, because it could be skipped. */
function failureOf(test: (row: unknown) => unknown, row: unknown): string | undefined {
  try {
    const result = test(row);
    if (isThenable(result)) return " (the test returned a promise)";
    return result ? undefined : "";
  } catch (thrown) {
    return ` (the test threw ${describeThrown(thrown)})`;
  }
}

/** Returns a valid part of a key for any value. */
function keyPartOf(value: unknown): unknown {
  if (value === undefined || value === null) return null;
  if (typeof value === "bigint") return Number.isSafeInteger(Number(value)) ? Number(value) : value;
  const isKey =
    typeof value === "string"
      ? value.length <= textCharsMax
      : typeof value === "boolean" ||
        value instanceof Decimal ||
        Number.isFinite(asDate(value)?.getTime() ?? value);
  return isKey ? (asDate(value) ?? value) : [shortened(printRow(value)), digestOf(encodeForHash(value))];
}

/** The round trip replaces half of a character that was cut. */
function shortened(text: string): string {
  return Buffer.from(text.slice(0, textCharsMax)).toString();
}

export const verdict: OperatorKind<StepOf<"verdict">> = {
  shuffle: summed,
  read({ label, rules, shares, min, max, warns }, { push }, { context }) {
    const found = rules.map((rule, n) => ({
      rule,
      share: shares[n]!,
      failed: 0,
      examples: [] as string[],
      files: new Set<string>(),
    }));
    let rows = 0;
    return {
      take(key, count) {
        if (key === null) {
          rows = count as number;
          return;
        }
        const [rule, example, file] = key as readonly [number, string, string?];
        const own = found[rule]!;
        own.failed += count as number;
        if (example !== "" && own.examples.length < examplesMax && !own.examples.includes(example))
          own.examples.push(example);
        if (file && own.files.size < filesMax) own.files.add(file);
      },
      end() {
        const broken = found.filter(({ failed, share }) => (rows - failed) / rows < share);
        const problems = [
          ...(rows < min || rows > max
            ? [`it has ${rows} rows, and needs ${rows < min ? `at least ${min}` : `at most ${max}`}`]
            : []),
          ...broken.map(
            ({ rule, failed, share }) =>
              `${failed} of ${rows} rows fail "${rule}"${share < 1 ? `, which a share of ${share} must pass` : ""}`,
          ),
        ];
        const examples = broken
          .slice(0, rulesWithExamplesMax)
          .flatMap(({ rule, examples }) => examples.map((text) => `\n  ${rule}: ${text}`));
        const files = [...new Set(broken.flatMap((each) => [...each.files]))].slice(0, filesMax);
        const where = files.length === 0 ? "" : `\nFiles with such rows include ${files.join(", ")}`;
        const message = `The check "${label}" failed: ${problems.join("; ")}.${examples.join("")}${where}`;
        if (problems.length > 0 && !warns)
          throw new FanfoldError("CHECK_FAILED", message, {
            details: { check: label, rows, retry: "never" },
          });
        if (problems.length > 0) warnJob({ code: "CHECK_WARNED", text: message });
        context.counters.add(`check ${label}: broken rules`, problems.length);
        push(true);
        return false;
      },
    };
  },
};
