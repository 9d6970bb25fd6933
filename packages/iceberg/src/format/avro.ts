/** Reads and writes Avro files whose fields are known by their ids, and not by their names. */
import { AvroContainer, type AvroType, avroContainerOf, avroLibrary } from "@fanfold/formats";

export type AvroSchema = string | readonly AvroSchema[] | AvroObject;

export interface AvroObject {
  readonly type: AvroSchema;
  readonly name?: string;
  readonly fields?: readonly AvroField[];
  readonly items?: AvroSchema;
  readonly [attribute: string]: unknown;
}

export interface AvroField {
  readonly name: string;
  readonly type: AvroSchema;
  readonly "field-id"?: number;
  readonly default?: null;
}

/** Returns a field's name in records, given its id. With `isExact`, its 64-bit integers are bigints. */
export type Naming = (
  id: number | undefined,
) => { readonly name: string; readonly isExact: boolean } | undefined;

/** Compiling a schema takes longer than reading a small manifest, and the manifests of a table share a few. */
const compiled = new Map<string, AvroType>();
const compiledMax = 64;

/** Compiles a schema with other names for its fields, which leaves its encoding the same. */
async function typeOf(text: string, naming: Naming): Promise<AvroType> {
  const { compile, exactLong } = await avroLibrary();
  const renamed = (schema: AvroSchema, isExact: boolean): unknown => {
    if (typeof schema === "string") return isExact && schema === "long" ? exactLong : schema;
    if (Array.isArray(schema)) return schema.map((each) => renamed(each, isExact));
    const { type, name, namespace, size, fields, items } = schema as AvroObject;
    if (items !== undefined) return { type, items: renamed(items, isExact) };
    if (fields === undefined)
      return type === "long"
        ? renamed(type, isExact)
        : size === undefined
          ? schema
          : { type, name, namespace, size };
    const own = fields.map((field, at) => {
      const known = naming(field["field-id"]) ?? { name: `unknown${at}`, isExact: true };
      return {
        name: known.name,
        type: renamed(field.type, known.isExact),
        ...(field.default === null && { default: null }),
      };
    });
    return { type, name, namespace, fields: own };
  };
  if (compiled.size >= compiledMax) compiled.clear();
  return compiled.getOrInsertComputed(text, () => compile(renamed(JSON.parse(text), false)));
}

/** Yields the records of each block. All calls must have the same naming. @throws `Error` if the file is damaged */
export async function* avroBlocks<T>(bytes: Buffer, naming: Naming): AsyncGenerator<T[]> {
  const chunks = [bytes];
  const file = await AvroContainer.open(async () => chunks.pop());
  const type = await typeOf(file.schema, naming);
  for await (const block of file.blocks()) yield [...block.records<T>(type)];
}

/** The same records give the same bytes. */
export async function avroFile(
  schema: AvroSchema,
  records: readonly unknown[],
  { naming, notes }: { readonly naming: Naming; readonly notes: Readonly<Record<string, string>> },
): Promise<Buffer> {
  const text = JSON.stringify(schema);
  return await avroContainerOf(records, { schema: text, type: await typeOf(text, naming), notes });
}
