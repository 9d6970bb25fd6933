/** Converts the exact times of an output's rows to the units that its writer declares (see `planner/time-units.ts`). */
import {
  FanfoldError,
  hasFields,
  ownField,
  setField,
  timeOfNanos,
  unitsPerMs,
  type WriterSpec,
  warnJob,
} from "@fanfold/job";
import {
  type PipelineSteps,
  type TimeChange,
  timeChangeOf,
  type UnitChange,
  type YearCheck,
  yearChecksOf,
} from "@fanfold/planner";

type Convert = (value: unknown) => unknown;

/** The function never modifies its argument, and returns it if nothing changes. It leaves other kinds of values to the writer. */
export function timeConverter(change: TimeChange): Convert {
  if (change.kind === "micros") return yearChecker(change);
  if (change.kind === "time") return change.isKnown ? unitConverter(change) : unitWatcher(change);
  if (change.kind === "struct") {
    const parts = change.fields.map(([key, part]) => [key, timeConverter(part)] as const);
    return (value) => (hasFields(value) ? withParts(value, parts) : value);
  }
  const convert = timeConverter(change.item);
  if (change.kind === "list") return (value) => (Array.isArray(value) ? value.map(convert) : value);
  const partsOf = (map: object) => Object.keys(map).map((key) => [key, convert] as const);
  return (value) => (hasFields(value) ? withParts(value, partsOf(value)) : value);
}

/** Returns a function that gives a row of the step `of` as the writer will get it, for the steps that divide an output. */
export function timesAsWritten(pipeline: PipelineSteps, of: number, writer: WriterSpec): Convert {
  const change = timeChangeOf(pipeline, of, writer);
  if (change === undefined) return (row) => row;
  const convert = timeConverter(change);
  return (row) => {
    try {
      return convert(row);
    } catch {
      // The output reports the row.
      return row;
    }
  };
}

/** Returns a check of the times that a job of map and reduce writes: in a value, or in a pair. Undefined if the writer needs none. */
export function timeCheckOf(writer: WriterSpec): ((...parts: unknown[]) => void) | undefined {
  const change = yearChecksOf(writer);
  if (change === undefined) return undefined;
  const check = timeConverter(change);
  const fields = "fields" in writer ? writer.fields?.map(({ name }) => name) : undefined;
  const names = fields ?? ("columns" in writer ? writer.columns : undefined);
  return (...parts) => {
    const value = parts.at(-1);
    if (hasFields(value)) check(parts.length === 1 ? value : { key: parts[0], ...value });
    else if (names === undefined) check({ key: parts.at(-2), value });
    else check(Object.fromEntries(parts.flat().map((cell, index) => [names[index], cell])));
  };
}

function withParts(value: object, parts: readonly (readonly [key: string, convert: Convert])[]): object {
  let copy: Record<string, unknown> | undefined;
  for (const [key, convert] of parts) {
    const own = ownField(value, key);
    const converted = convert(own);
    if (Object.is(converted, own)) continue;
    copy ??= { ...value };
    setField(copy, key, converted);
  }
  return copy ?? value;
}

function unitConverter({ name, from, to }: UnitChange): Convert {
  const isDate = to === "timestamp" || to === "date";
  const [given, wanted] = [unitsPerMs(from), unitsPerMs(isDate ? "timestamp_ns" : to)];
  const outOfRange = (time: bigint): Error =>
    new FanfoldError(
      "VALUE_UNSUPPORTED",
      `the column "${name}" cannot hold the ${from} ${time}, which is outside the range of ${to}${isDate ? "" : ", the years 1677 to 2262"}; declare the column as "${from}"`,
    );
  const cut = (time: bigint): bigint => {
    const step = given / wanted;
    const rest = time % step;
    // Division rounds toward zero, which would move a time before 1970 forward, even into the next day.
    return time / step - (rest < 0n ? 1n : 0n);
  };
  return (value) => {
    if (typeof value !== "bigint") return value;
    const time = wanted >= given ? value * (wanted / given) : cut(value);
    const date = isDate ? timeOfNanos(time) : undefined;
    if (date === undefined ? BigInt.asIntN(64, time) !== time : Number.isNaN(date.getTime()))
      throw outOfRange(value);
    return date ?? time;
  };
}

const microsPerDay = 86_400_000_000n;
const yearTenThousandMicros = 253_402_300_800_000_000n;
const firstYearMicros = -377_705_116_800_000_000n;
/** The year 2200 in nanoseconds. */
const usualNanosMax = 7_258_118_400_000_000_000n;

/** Refuses microseconds outside the years -9999 to 9999, as all nanoseconds since 1978 are. */
function yearChecker({ name, mayBeCopied }: YearCheck): Convert {
  // Tables mark open ends with the last day of 9999 in some zone, or with the largest number.
  const end = yearTenThousandMicros + (mayBeCopied ? microsPerDay : 0n);
  return (value) => {
    if (typeof value !== "bigint" || (value >= firstYearMicros && value < end)) return value;
    if (mayBeCopied && (value > usualNanosMax || value < -usualNanosMax)) return value;
    throw new FanfoldError(
      "VALUE_UNSUPPORTED",
      `the column "${name}" takes a bigint as microseconds, and ${value} would be in the year ${1970n + value / 31_556_952_000_000n}; if it is in nanoseconds, divide it by 1000n, or write a Date or a Temporal.Instant`,
    );
  };
}

/** The bigints that a column may take by mistake. The microseconds from 1973 to 2200 lie in early 1970 as nanoseconds, which may be right. */
const telltales = {
  nanos: {
    least: 100_000_000_000_000n,
    most: 7_258_118_400_000_000n,
    code: "OUTPUT_FORM",
    reading: "in early 1970",
    remedy: "* 1000n",
  },
  // Either unit, where a Date is declared.
  date: {
    least: 253_402_300_800_000n,
    most: usualNanosMax,
    code: "TYPE_LOST",
    reading: "as large whole numbers",
    remedy: "new Date(), from milliseconds",
  },
} as const;

function unitWatcher({ name, from, to }: UnitChange): Convert {
  const { least, most, code, reading, remedy } = telltales[to === "timestamp_ns" ? "nanos" : "date"];
  let hasWarned = false;
  return (value) => {
    if (hasWarned || typeof value !== "bigint" || value < least || value > most) return value;
    hasWarned = true;
    warnJob({
      code,
      text: `The column "${name}" is declared as ${to}, and gets times ${reading}. If they are still the ${from} of an input, the plan has lost that type in a function: convert them there with ${remedy}.`,
    });
    return value;
  };
}
