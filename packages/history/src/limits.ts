/** The limits of the history, with their reasons. */

/**
 * The maximum number of attempts per job. It is enough for the largest job of the MapReduce paper (200,000
 * maps, 5,000 reduces) and its retries.
 */
export const attemptsPerJobMax = 262_144;

/**
 * The maximum number of attempts of all jobs. Each takes about 80 bytes, so 40 MB. The jobs that ended first
 * lose their rows first.
 */
export const attemptsMax = 524_288;

/**
 * The number of latest events kept per job. Otherwise a job whose tasks all fail several times would fill the
 * memory.
 */
export const eventsPerJobMax = 2_000;

/** The number of latest cluster events that are kept, such as changes of workers and leaders. */
export const clusterEventsMax = 2_000;

/** The number of latest leader terms that are kept. */
export const termsMax = 200;

/** The number of latest departed workers that are kept. */
export const goneWorkersMax = 50;

/** The maximum length of an event's text. */
export const eventTextMax = 2_000;

/** The maximum number of rows in a shuffle matrix. Further workers are added to the last row. */
export const shuffleWorkersMax = 512;

/** The maximum number of rows in one answer. */
export const attemptsPerAnswerMax = 25_000;
