import { createHash } from "node:crypto";
import { first, identityOf } from "@fanfold/job";
import type { StepOf } from "@fanfold/planner";
import { thrownByUser } from "../user-error.js";
import type { OperatorKind } from "./operator.js";

/** Longer rows are compared by their SHA-256, because a key has a limit and would double their size. */
const keyCharsMax = 200;

export const distinct: OperatorKind<StepOf<"distinct">> = {
  shuffle: () => ({ reduce: first(), combine: first() as never }),
  write: (_step, emit) => ({
    push(row) {
      const key = identityOf(row) ?? null;
      emit(
        typeof key === "string" && key.length > keyCharsMax
          ? createHash("sha256").update(key, "utf16le").digest()
          : key,
        row,
      );
    },
  }),
  read: (_step, { push }) => ({
    take(_key, row) {
      try {
        push(row);
      } catch (thrown) {
        // The key is the engine's own, and means nothing to the user.
        throw thrownByUser(thrown, { function: "reduce", subject: "a function", row });
      }
    },
  }),
};
