/**
 * `joinAsOf` merges both sides into one order, in which a right row comes before the left rows that it ties with. The match of a left row is
 * then the last right row before it, so a task holds only that row. A forward join sorts in descending order.
 */
import { copyOf, FanfoldError, isMissing } from "@fanfold/job";
import { isInInputOrder, type StepOf } from "@fanfold/planner";
import { KeyCheck } from "../checks/key-check.js";
import { merger } from "./joined-rows.js";
import { checkOfFields } from "./named-fields.js";
import type { OperatorKind } from "./operator.js";
import { orderAppender } from "./order-key.js";
import { type FieldValues, flatRow, getterOf } from "./row-literal.js";
import { checkUnit, gapBetween, groupKeyOf, sameIn, shuffleOfGroups, tieBreakOf } from "./sorted-groups.js";

const hasNoPlace = (value: unknown): boolean => isMissing(value) || Number.isNaN(value);

export const joinAsOf: OperatorKind<StepOf<"joinAsOf">> = {
  shuffle: ({ by }) => shuffleOfGroups(by),
  write({ name, of, other, by, on, otherOn, isForward, tolerance }, emit, at, { side }) {
    const isLeft = side === 0;
    const [step, field] = [`"${name}" (${isLeft ? "left" : "right"} side)`, isLeft ? on : otherOn];
    const check = checkOfFields(at, step, isLeft ? of : other, [...by, field]);
    const [keyOf, placeOf] = [groupKeyOf(by, step, undefined), getterOf(field)];
    const appendOrder = orderAppender({ fields: [field], descending: [isForward] }, step, undefined);
    const breaksTies = !isLeft && !isInInputOrder(at.pipeline, other);
    return {
      push(given) {
        const row = flatRow(given, step);
        if (Array.isArray(row))
          throw new FanfoldError("USER_CODE_FAILED", `${step} takes rows with fields, but got an array`);
        if (check.isOpen) check.see(row);
        const key = keyOf(row);
        const place = placeOf(row);
        if (!isLeft && (hasNoPlace(place) || key.includes(null))) return;
        if (tolerance !== undefined && !isMissing(place)) checkUnit(tolerance, place, step, field);
        appendOrder(key, row);
        key.push(isLeft);
        if (breaksTies) key.push(tieBreakOf(row));
        // The array marks the right side.
        emit(key, isLeft ? row : [row]);
      },
    };
  },
  read(step, { push }, at) {
    const { name, by, on, otherOn, isForward, tolerance } = step;
    const merge = merger({ ...step, kind: "left", left: [...by, on], right: [...by, otherOn] }, at);
    const [isSameGroup, isSamePlace] = [sameIn(by), sameIn([...by, otherOn])];
    const [placeOf, otherPlaceOf] = [getterOf(on), getterOf(otherOn)];
    // Only here do the types of both sides meet.
    const groups = by.map(getterOf);
    const keys = new KeyCheck(at.task.observer, `"${name}"`, "join");
    const see = (row: FieldValues, place: unknown): void => {
      for (let i = 0; i <= groups.length; i++) {
        const part = i < groups.length ? groups[i]!(row) : place;
        keys.seePart(typeof part === "bigint" ? 0 : part, groups.length === 0 ? -1 : i);
      }
    };
    let last: FieldValues | undefined;
    return {
      push(given) {
        if (Array.isArray(given)) {
          const row = given[0] as FieldValues;
          see(row, otherPlaceOf(row));
          if (!isForward || last === undefined || !isSamePlace(last, row)) last = row;
          return;
        }
        const row = given as FieldValues;
        const place = placeOf(row);
        see(row, place);
        const isMatch =
          last !== undefined &&
          !hasNoPlace(place) &&
          isSameGroup(last, row) &&
          (tolerance === undefined || gapBetween(place, otherPlaceOf(last)) <= tolerance.amount);
        push(merge(row, !isMatch ? undefined : at.mayBeModified ? copyOf(last) : last));
      },
      hidesKeys: true,
    };
  },
};
