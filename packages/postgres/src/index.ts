export type { PostgresRow } from "./copied-rows.js";
export { PostgresError, type ServerOptions } from "./server-options.js";
export { postgresSink } from "./sink.js";
export type { PostgresSinkOptions } from "./sink-options.js";
export { type PostgresOptions, postgres } from "./source.js";
