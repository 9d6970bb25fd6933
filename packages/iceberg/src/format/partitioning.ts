/** A partition spec with its columns and transforms, and the partition values of files. */
import { fixedBytesOf, uuidBytes } from "@fanfold/formats";
import { type DecimalType, digitsOf } from "@fanfold/job";
import { type DataFile, type PartitionColumn, partitionKeyOf } from "./manifests.js";
import { latestPathTo, type Metadata, type PartitionSpec } from "./metadata.js";
import { type Field, kindOf, scalarTypeOf } from "./schema.js";
import { type Transform, transformOf } from "./transforms.js";
import { fromBytes, keyOfAll, twosComplement, type Value } from "./values.js";

export interface BoundField extends PartitionColumn {
  /** The column, with the structs around it. It is empty if no schema has the column any more. */
  readonly source: readonly Field[];
  /** Undefined if Fanfold does not know it, or the column is unknown. */
  readonly transform: Transform | undefined;
}

export class Partitioning {
  readonly spec: PartitionSpec;
  readonly fields: readonly BoundField[];

  constructor(spec: PartitionSpec, metadata: Metadata) {
    this.spec = spec;
    this.fields = spec.fields.map((field) => {
      const source = latestPathTo(metadata, field["source-id"]) ?? [];
      const type = source.at(-1)?.type;
      // A dropped field of version 1 stays in the spec as `void`, even if its column is gone.
      const known = typeof type === "string" ? type : field.transform === "void" ? "int" : undefined;
      const transform = known === undefined ? undefined : transformOf(field.transform, known);
      return {
        id: field["field-id"],
        name: field.name,
        type: transform?.resultType ?? "",
        source,
        transform,
      };
    });
  }

  get isUnpartitioned(): boolean {
    return this.spec.fields.every(({ transform }) => transform === "void");
  }

  valuesOf({ partition }: Pick<DataFile, "partition">): (Value | null)[] {
    return this.fields.map(({ id, type }) => {
      const [stored, kind] = [partition[partitionKeyOf(id)] as Value | null | undefined, kindOf(type)];
      if (stored === undefined) throw new Error(`a manifest lacks the partition field ${id}`);
      if (stored === null) return null;
      if (kind === "decimal") return fromBytes(type, stored as Buffer);
      if (kind === "uuid" && typeof stored === "string") return uuidBytes(stored, "partition");
      return kind === "long" ? BigInt(stored as number) : stored;
    });
  }

  /** Returns a text that the files of one partition share. */
  keyOf(file: Pick<DataFile, "partition">): string {
    return `${this.spec["spec-id"]} ${keyOfAll(this.valuesOf(file))}`;
  }
}

/** Returns partition values as a manifest stores them. */
export function partitionRecord(
  columns: readonly PartitionColumn[],
  values: readonly (Value | null)[],
): DataFile["partition"] {
  const entries = columns.map(({ id, type }, at) => {
    const value = values[at]!;
    if (value === null || kindOf(type) !== "decimal") return [partitionKeyOf(id), value];
    const { precision } = digitsOf(scalarTypeOf(type) as DecimalType);
    return [partitionKeyOf(id), twosComplement(value as bigint, fixedBytesOf(precision))];
  });
  return Object.fromEntries(entries);
}
