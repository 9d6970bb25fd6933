import type { StepExchange } from "@fanfold/job";
import type { Operator } from "../codegen/row-code.js";

/**
 * Returns the writer of an exchange that only stored plans have. Up to 0.10.0, one side of a join sent the hashes of its keys
 * for a Bloom filter of the other side. That side now shuffles all its rows, and never looks into the exchange.
 */
export function obsoleteWriterOf({ isKeys }: StepExchange): Operator | undefined {
  return isKeys && { push: () => undefined };
}
