/**
 * `joinAsOf` merges both sides into one order, in which a right row comes before the left rows that it ties with. The match of a left row is
 * then the last right row before it, so a task holds only that row. A forward join sorts in descending order.
 */
import { copyOf, isMissing } from "@fanfold/job";
import { isInInputOrder, type StepOf } from "@fanfold/planner";
import { KeyCheck } from "../checks/key-check.js";
import { checkOfFields } from "../codegen/named-fields.js";
import type { OperatorKind, RunningPlace } from "../codegen/operator.js";
import { inOneOrder, orderAppender } from "../codegen/order-key.js";
import { allFieldsOf, type PackedRow, packerOf, sideOf, unpackerOf } from "../codegen/packed-rows.js";
import {
  copied,
  type FieldValues,
  flatRow,
  getterOf,
  type RowMaker,
  rowMaker,
} from "../codegen/row-literal.js";
import {
  checkUnit,
  gapBetween,
  groupKeyOf,
  namingRow,
  sameIn,
  shuffleOfGroups,
  tieBreakOf,
} from "../steps/sorted-groups.js";
import { absent, merger } from "./joined-rows.js";

const hasNoPlace = (value: unknown): boolean => isMissing(value) || Number.isNaN(value);

export const joinAsOf: OperatorKind<StepOf<"joinAsOf">> = {
  shuffle: ({ by }) => shuffleOfGroups(by),
  write({ name, of, other, by, on, otherOn, isForward, tolerance }, emit, at, { side }) {
    const isLeft = side === 0;
    const [step, field] = [`"${name}" (${isLeft ? "left" : "right"} side)`, isLeft ? on : otherOn];
    const check = checkOfFields(at, step, isLeft ? of : other, [...by, field]);
    const [keyOf, placeOf] = [groupKeyOf(by, step, undefined), getterOf(field)];
    const appendOrder = orderAppender({ fields: [field], descending: [isForward] }, step, undefined);
    const pack = packerOf(at.pipeline.steps[isLeft ? of : other]!, isLeft ? 0 : 1);
    const breaksTies = !isLeft && !isInInputOrder(at.pipeline, other);
    return {
      push(given) {
        const row = flatRow(given, step);
        if (check.isOpen) check.see(row);
        const key = keyOf(row);
        const place = placeOf(row);
        if (!isLeft && (hasNoPlace(place) || key.includes(null))) return;
        if (tolerance !== undefined && !isMissing(place)) checkUnit(tolerance, place, step, field);
        appendOrder(key, row);
        key.push(isLeft);
        if (breaksTies) key.push(tieBreakOf(row));
        emit(key, pack(row));
      },
    };
  },
  read(step, next, at) {
    const { name, by, on, otherOn, isForward, tolerance } = step;
    const sides = [step.of, step.other].map((id) => at.pipeline.steps[id]!);
    const [unpackLeft, unpackRight] = [unpackerOf(sides[0]!), unpackerOf(sides[1]!)];
    const [merge, push] = [mergerOf(step, at), namingRow(next.push)];
    const [isSameGroup, isSamePlace] = [sameIn(by), sameIn([...by, otherOn])];
    const [placeOf, otherPlaceOf] = [getterOf(on), getterOf(otherOn)];
    // Check the key types here, the only place that sees the rows of both sides.
    const groups = by.map(getterOf);
    const keys = new KeyCheck(at.task.observer, `"${name}"`, "join");
    const see = (row: FieldValues, place: unknown): void => {
      for (let i = 0; i <= groups.length; i++) {
        const part = i < groups.length ? groups[i]!(row) : place;
        keys.seePart(typeof part === "bigint" ? 0 : inOneOrder(part), groups.length === 0 ? -1 : i);
      }
    };
    let last: FieldValues | undefined;
    return {
      push(given) {
        if (sideOf(given as PackedRow) === 1) {
          const row = unpackRight(given as PackedRow);
          see(row, otherPlaceOf(row));
          if (!isForward || last === undefined || !isSamePlace(last, row)) last = row;
          return;
        }
        const row = unpackLeft(given as PackedRow);
        const place = placeOf(row);
        see(row, place);
        const isMatch =
          last !== undefined &&
          !hasNoPlace(place) &&
          isSameGroup(last, row) &&
          (tolerance === undefined || gapBetween(place, otherPlaceOf(last)) <= tolerance.amount);
        push(merge(row, !isMatch ? undefined : at.mayBeModified ? copyOf(last) : last));
      },
    };
  },
};

/** Returns a function that makes one row of a left row and its match, which may be `undefined`. */
function mergerOf(step: StepOf<"joinAsOf">, at: RunningPlace): RowMaker {
  const { of, other, by, on, otherOn } = step;
  const [left, right] = [of, other].map((id) => allFieldsOf(at.pipeline.steps[id]!));
  if (left === undefined || right === undefined)
    return merger({ ...step, kind: "left", left: [...by, on], right: [...by, otherOn] }, at);
  const make = rowMaker([
    ...copied(left, 0),
    ...copied(
      right.filter((field) => !left.includes(field)),
      1,
    ),
  ]);
  return (row, match) => make(row, match ?? absent);
}
