export { PostgresError, type ServerOptions } from "./server/server-options.js";
export { postgresSink } from "./sink/sink.js";
export type { PostgresSinkOptions } from "./sink/sink-options.js";
export { type PostgresOptions, postgres } from "./source/source.js";
export type { PostgresRow } from "./values/copied-rows.js";
