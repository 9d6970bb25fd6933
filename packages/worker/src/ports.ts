/** Interfaces that the worker needs from its host program. */
/** The daemon's log. A pino logger satisfies this interface. */
export interface NodeLog {
  debug(fields: object, message: string): void;
  info(fields: object, message: string): void;
  warn(fields: object, message: string): void;
  error(fields: object, message: string): void;
}
