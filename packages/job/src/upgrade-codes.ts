/** The codes of 0.10.0 that are no longer given. Stored jobs have them, and programs list them in `ignoreWarnings`. */
export const retiredDoubts = [
  "ENCODING_AMBIGUOUS",
  "FILE_CHANGED",
  "STORED_ROWS_LOST",
  "OUTPUT_INCOMPLETE",
] as const;
export const retiredAdvice = [
  "ENCODING_GUESSED",
  "ORDER_UNDEFINED",
  "ESTIMATES_EQUAL",
  "INSTANCE_EDITED",
] as const;

/** Up to 0.10.0, these codes of advice failed a run with `failOnWarnings`. */
export const formerDoubts: readonly string[] = [
  "INPUT_EMPTY",
  "ESTIMATE_COARSE",
  "OPTION_IGNORED",
  "UNCLASSIFIED",
];
