/** The queries of TPC-H by the steps that 0f7a39b has: `keyBy`, `join`, `reduce` and lookups, with `Date`s. Each declares the columns that it uses. */
export * from "./q01-q08.js";
export * from "./q09-q15.js";
export * from "./q16-q22.js";
