/** Tests files against the partition that a run states. It compares values, because programs spell times and numbers differently. */
import { folderValues } from "@fanfold/formats";
import { FanfoldError } from "@fanfold/job";
import type { FileAction } from "../log/actions.js";
import type { DeltaColumn, LoggedField } from "../schema/delta-schema.js";
import { partitionValue } from "../schema/partition-values.js";

type Column = Pick<DeltaColumn, "name" | "type">;

export class PartitionFilter {
  readonly #stated: readonly (readonly [Column, text: string])[];

  /** @throws `USAGE` if a value is not of its column's type */
  constructor(partition: Readonly<Record<string, string>>, fields: readonly LoggedField[]) {
    // A partition column has no nested type.
    this.#stated = Object.entries(partition).map(([name, text]) => [
      fields.find((each) => each.name === name) as Column,
      text,
    ]);
    try {
      for (const [column, text] of this.#stated) keyOf(column, text);
    } catch (cause) {
      throw new FanfoldError("USAGE", `delta(): ${(cause as Error).message}.`, { cause });
    }
  }

  hasName(name: string): boolean {
    const values = folderValues(name);
    return this.#stated.every(
      ([column, text]) => keyOf(column, values.get(column.name)) === keyOf(column, text),
    );
  }

  /** @param columns the table's partition columns, whose types may be wider than the job's */
  hasFile({ partitionValues }: FileAction, columns: readonly DeltaColumn[]): boolean {
    return this.#stated.every(([{ name }, text]) => {
      const column = columns.find((each) => each.name === name)!;
      return keyOf(column, partitionValues[column.stored]) === keyOf(column, text);
    });
  }
}

function keyOf(column: Column, text: string | null | undefined): string {
  return JSON.stringify(Array.from(partitionValue(column, text).values, String));
}
