/**
 * Observes whether rows have the fields that a step names. Missing values are skipped by aggregators and match nothing in joins, so a
 * misspelled field would give a wrong result without an error. Once each field has been seen, a row costs one test of a flag.
 */

import {
  type Aggregator,
  aggregatorFacts,
  aggregatorName,
  aggregatorOfField,
  fieldOf,
  fieldsShownMax,
  nearestField,
  partsWithin,
  unparsedField,
  warnJob,
} from "@fanfold/job";
import type { Elsewhere } from "@fanfold/planner";
import type { Shuffle } from "../shuffle-spec.js";
import type { Observer } from "./observer.js";
import { placeOf } from "./read-probe.js";

/**
 * A field that some row should have. If `of` is set, that function is checked instead: it should return
 * something other than `undefined` for some row.
 */
export interface Probe {
  readonly field: string;
  readonly of?: (row: unknown) => unknown;
  /** The field that holds the row as the user's aggregator gets it. */
  readonly within?: string | undefined;
  readonly isError: boolean;
  /** Whether the rows come from an outer join. */
  readonly isSparse?: boolean | undefined;
}

/**
 * After this many rows, a task warns about a field that looks misspelled. Only the whole stage can tell that
 * no row has it.
 */
const rowsToWarn = 1_000;

export class FieldCheck {
  /** Whether some field has not been seen yet, so that rows must still be passed to `see`. */
  isOpen: boolean;
  #pending: readonly Probe[];
  readonly #observer: Observer;
  readonly #step: string;
  #rows = 0;
  #others: readonly string[] = [];

  constructor(
    observer: Observer,
    step: string,
    probes: readonly Probe[],
    elsewhere?: (field: string) => Elsewhere,
  ) {
    this.#observer = observer;
    this.#step = step;
    this.#pending = probes;
    this.isOpen = probes.length > 0;
    observer.atEnd(() => {
      for (const { field, of, isError, isSparse } of this.#rows === 0 ? [] : this.#pending) {
        const other = elsewhere?.(field);
        if (other === true) continue;
        const origins = other?.origins.map((each) => placeOf(each.of)) ?? [];
        const similar =
          isError && origins.length === 0 && this.#rows >= rowsToWarn
            ? nearestField(field, this.#others)
            : undefined;
        if (similar !== undefined)
          warnJob({
            code: "FIELD_MISSING",
            text: `${step}: a part of the input has the field ${JSON.stringify(similar)}, but not ${JSON.stringify(field)}. If the name is right, declare the field as optional.`,
          });
        observer.add({
          type: "lacks",
          step,
          field,
          isError,
          ...(isSparse && { isSparse }),
          ...(origins.length > 0 && { key: other!.key, origins }),
          ...(of === undefined ? { others: this.#namesFor(field) } : {}),
        });
      }
    });
  }

  see(row: unknown): void {
    this.#rows += 1;
    if (this.#others.length === 0 && typeof row === "object" && row !== null)
      this.#others = Object.keys(row).filter((name) => name !== unparsedField && !aggregatorOfField(name));
    if (this.#pending.some((probe) => has(row, probe))) {
      const found = this.#pending.filter((probe) => has(row, probe));
      for (const { field } of found) this.#observer.add({ type: "has", step: this.#step, field });
      this.#pending = this.#pending.filter((probe) => !found.includes(probe));
      this.isOpen = this.#pending.length > 0;
    }
  }

  /** Returns the few field names that an error message should suggest in place of a missing `field`. */
  #namesFor(field: string): readonly string[] {
    const nearest = nearestField(field, this.#others);
    return nearest === undefined
      ? this.#others.slice(0, fieldsShownMax + 1).map((name) => name.slice(0, 30))
      : [nearest];
  }
}

function has(row: unknown, { field, of, within }: Probe): boolean {
  if (within !== undefined) {
    // A row that `pivot` does not choose has no such field.
    const inner = fieldOf(row as object, within);
    return inner === undefined || has(inner, { field, isError: false });
  }
  if (of !== undefined) return of(row) !== undefined;
  return (
    row !== null && row !== undefined && (Object.hasOwn(row, field) || fieldOf(row, field) !== undefined)
  );
}

/** Returns a check that the fields which a shuffle's aggregator reads occur in the emitted values. */
export function checkOfShuffle(observer: Observer, { reduce, checks }: Shuffle): FieldCheck {
  if (checks === undefined || typeof reduce !== "object") return new FieldCheck(observer, "", []);
  const probes = partsWithin(reduce as Aggregator<unknown, unknown>).flatMap((part, index): Probe[] => {
    const { kind, rank, fields } = part.by;
    const { missing, noField } = aggregatorFacts(part.by);
    if (fields !== undefined)
      return checks.knowsFields ? [] : fields.map((field) => ({ field, isError: !checks.isSparse }));
    const field = part.field ?? (typeof rank === "string" ? rank : undefined);
    if (field !== undefined)
      return checks.knowsFields ? [] : [{ field, isError: !checks.isSparse && noField === "error" }];
    // The planner judges the functions of a pipeline, which may return nothing on purpose.
    if (checks.elsewhere !== undefined) return [];
    const of = part.of ?? (rank as Probe["of"]) ?? ((value: unknown) => value);
    const name = `${aggregatorName(kind)}()${index === 0 ? "" : ` (aggregator ${index + 1})`}`;
    return missing === "kept" ? [] : [{ field: name, of, isError: false }];
  });
  return new FieldCheck(
    observer,
    checks.step,
    probes.map((probe) => ({ ...probe, isSparse: checks.isSparse })),
    checks.elsewhere,
  );
}
