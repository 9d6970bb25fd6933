/** The `fanfold/postgres` module: PostgreSQL tables as inputs and outputs. */
export {
  PostgresError,
  type PostgresOptions,
  type PostgresRow,
  type PostgresSinkOptions,
  postgres,
  postgresSink,
  type ServerOptions,
} from "@fanfold/postgres";
