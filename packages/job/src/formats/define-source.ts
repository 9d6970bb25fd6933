/** `defineSource`: custom inputs other than files, such as a database or a service. */

import type { OptionNames } from "../errors/option-names.js";
import type { Source, SourceContext } from "./format.js";
import { formatInvalid } from "./format-invalid.js";

export interface SourceDefinition<T, S> {
  /** The source's name, which errors and `explain` show. It may contain letters, digits, `.`, `_` and `-`. */
  readonly name: string;
  /**
   * Divides the input into splits, one for each map task. Called once for each job, on a worker. A split is any small
   * plain value (at most 16 KiB). It is kept in the cluster's log and shown to users, so it must not hold secrets.
   */
  readonly splits: (context: SourceContext) => Iterable<S> | Promise<Iterable<S>>;
  /**
   * Returns the records of a split. A task that fails or is lost runs again, on any worker: the same split must then give
   * the same records in the same order. Returning early from the iteration must release whatever `read` holds.
   */
  readonly read: (split: S, context: SourceContext) => Iterable<T> | AsyncIterable<T>;
  /**
   * Returns a text that changes whenever the records of a split do, such as an ETag. An incremental run reads a split again
   * only if its version has changed. Without this function, it reads every split.
   */
  readonly version?: (split: S, context: SourceContext) => string | Promise<string>;
}

const fields: OptionNames<SourceDefinition<unknown, unknown>> = {
  name: [],
  splits: ["split", "partitions"],
  read: ["reader", "records"],
  version: [],
};

/**
 * Defines a custom input: `splits` lists its parts, and `read` returns the records of one part. Use it in place of a
 * reader; it needs no input files.
 *
 * @throws `JOB_INVALID` if the definition is invalid.
 * @example
 * export const users = defineSource({
 *   name: "users",
 *   splits: () => ["a-m", "n-z"],
 *   async *read(letters) {
 *     const answer = await fetch(`https://users.example/?letters=${letters}`);
 *     yield* (await answer.json()) as { readonly name: string }[];
 *   },
 * });
 */
export function defineSource<T, S>(definition: SourceDefinition<T, S>): Source<T> {
  const unknown = Object.keys(definition).find((field) => !Object.hasOwn(fields, field));
  if (unknown !== undefined) throw formatInvalid(`defineSource: "${unknown}" is not a field of a source`);
  const { name, splits, read, version } = definition as SourceDefinition<T, unknown>;
  if (typeof name !== "string" || !/^[A-Za-z0-9][\w.-]{0,99}$/.test(name))
    throw formatInvalid('defineSource: name must be letters, digits, ".", "_" or "-"');
  if (typeof splits !== "function" || typeof read !== "function")
    throw formatInvalid("defineSource: splits and read must be functions");
  if (version !== undefined && typeof version !== "function")
    throw formatInvalid("defineSource: version must be a function of a split");
  return { reader: { kind: "source", name, splits, read, ...(version && { version }) } };
}
