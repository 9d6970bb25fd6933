/**
 * Refuses a filter that compares an exact time with a `Date` in a variable, which its source does not show. The function has no
 * effects, so it can be called again. A comparison converts both operands, and only then throws if one has become a symbol.
 * So if the time converts to a symbol, it is known which `Date`, if any, is converted in the same comparison.
 */
import { FanfoldError } from "@fanfold/job";
import type { ComparedUnit } from "@fanfold/planner";

type Row = Readonly<Record<string, unknown>>;

/** A task tries so many rows, because an earlier condition may keep them from the comparison. */
const rowsMax = 1_000;

export class UnitProbe {
  /** Whether rows must still be passed to `see`. */
  isOpen = true;
  readonly #keeps: (row: Row) => unknown;
  #suspects: readonly ComparedUnit[];
  #rows = 0;

  constructor(suspects: readonly ComparedUnit[], keeps: (row: Row) => unknown) {
    this.#suspects = suspects;
    this.#keeps = keeps;
  }

  /** @throws `JOB_INVALID` */
  see(row: Row): void {
    this.#suspects = this.#suspects.filter(({ field, problem }) => {
      if (typeof row[field] !== "bigint") return true;
      const order = this.#conversions(row, field);
      const datesBefore = order.indexOf("time");
      if (datesBefore < 0) return true;
      const isRight = datesBefore > 0 && this.#conversions(row, field, datesBefore).includes("time");
      if (order.at(-1) === "date" || isRight)
        throw new FanfoldError("JOB_INVALID", problem, { details: { retry: "never" } });
      return false;
    });
    this.isOpen = this.#suspects.length > 0 && ++this.#rows < rowsMax;
  }

  /** Returns the conversions of a call that throws. The field gives a symbol, and so does the conversion with the number `last`. */
  #conversions(row: Row, field: string, last?: number): readonly ("time" | "date")[] {
    const order: ("time" | "date")[] = [];
    const own = Date.prototype[Symbol.toPrimitive];
    const convertDatesWith = (value: unknown): boolean =>
      Reflect.defineProperty(Date.prototype, Symbol.toPrimitive, { value });
    convertDatesWith(function (this: Date, hint: "number") {
      return order.push("date") === last ? Symbol() : own.call(this, hint);
    });
    try {
      this.#keeps({ ...row, [field]: { valueOf: () => order.push("time") && Symbol() } });
      return [];
    } catch {
      return order;
    } finally {
      convertDatesWith(own);
    }
  }
}
