/** Where each planted bug was found last. */
export const foundSeeds: Readonly<Record<string, number>> = {
  "superseded-result-counts": 17,
  "remade-result-adds-up": 9,
  "partial-map-set": 13,
  "both-copies-read": 8,
  "lost-output-kept": 9,
  "report-said-once": 4,
  "winner-dropped": 1,
  "prefetch-untold": 10,
  "prefetch-forgotten": 33,
  "files-not-named": 9,
  "submit-not-idempotent": 1,
  "due-time-rewound": 1,
  "segments-kept": 1,
};
