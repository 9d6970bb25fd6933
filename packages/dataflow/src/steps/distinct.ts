import { createHash } from "node:crypto";
import { first, identityOf } from "@fanfold/job";
import type { StepOf } from "@fanfold/planner";
import type { OperatorKind } from "../codegen/operator.js";
import { thrownByUser } from "../user-error.js";

/**
 * Rows up to this length are used directly as shuffle keys. Longer rows use their SHA-256 instead, because
 * keys have a size limit and would double the shuffled data.
 */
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
        // Name the row in the error, because the key is internal and means nothing to the user.
        throw thrownByUser(thrown, { function: "reduce", subject: "a function", row });
      }
    },
  }),
};
