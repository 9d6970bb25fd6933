/**
 * Turns a writer's schema into the columns of a table. The library gets a schema of the same encoding with generated names and
 * without defaults, because it refuses some that Java writes.
 */
import { type ColumnSpec, nestingOf, setField } from "@fanfold/job";
import { listOf, type StoredPart, storedPart } from "../columns/stored-parts.js";
import type { StoredColumn } from "../columns/table-rows.js";
import { type Conversion, converted, numberIfHeld } from "../values/stored-values.js";
import type { AvroLibrary, AvroType } from "./avro-library.js";
import { decimal, type Scalar, type SchemaObject, scalarOf, unscaledText } from "./logical-types.js";

type Raw = Readonly<Record<string, unknown>>;

interface Node extends Pick<Scalar, "conversion"> {
  /** The schema for the library. That of a named type is its name, since its definition is compiled once. */
  readonly encoding: unknown;
  readonly hasNulls?: boolean;
  readonly hasDecimals?: boolean | undefined;
  /** Set for a record. */
  readonly fields?: readonly (readonly [name: string, node: Node])[];
  part(): Omit<StoredPart, "name">;
}

export class WriterSchema {
  readonly type: AvroType;
  /** False if the values are not records. They are then the one column `value`. */
  readonly isRecord: boolean;
  readonly #root: Node;

  /** @param texts the schemas that the last one refers to, and that one. @throws `Error` if one is invalid */
  constructor(texts: readonly string[], library: AvroLibrary) {
    const nodes = new Nodes(library);
    for (const text of texts.slice(0, -1)) nodes.define(JSON.parse(text));
    this.#root = nodes.of(JSON.parse(texts.at(-1)!), "");
    this.type = library.compile(this.#root.encoding);
    this.isRecord = this.#root.fields !== undefined;
  }

  /** @param fields the job's declaration. The parts of a record that it leaves out are not converted. */
  columns(fields: readonly ColumnSpec[] = []): readonly StoredColumn[] {
    return (this.#root.fields ?? [["value", this.#root] as const]).map(([name, node]) => ({
      name,
      hasDecimals: node.hasDecimals === true,
      isInt64: node.conversion(undefined) === numberIfHeld,
      type() {
        const part = node.part();
        const [declared, nested] = part.parts === undefined ? [part.type] : ["any", part];
        return {
          declared,
          nested,
          hasNulls: node.hasNulls === true,
          ...(node.encoding === "null" && { isNull: true }),
        };
      },
      conversion: () => node.conversion(fields.find((field) => field.name === name)),
    }));
  }

  /** Returns the stored value of a column in a decoded value. */
  readonly cellOf = (raw: unknown, column: number): unknown =>
    this.isRecord ? (raw as Raw)[keyOf(column)] : raw;

  /** Converts a whole decoded value. */
  conversion(): Conversion {
    return this.#root.conversion(undefined);
  }
}

const keys: string[] = [];

function keyOf(index: number): string {
  keys[index] ??= `f${index}`;
  return keys[index];
}

class Nodes {
  readonly #library: AvroLibrary;
  /** The definitions of other schemas by full name, with their namespaces. They are compiled at their first use. */
  readonly #referenced = new Map<string, readonly [SchemaObject, string]>();
  readonly #named = new Map<string, Node>();
  #records = 0;

  constructor(library: AvroLibrary) {
    this.#library = library;
  }

  define(schema: unknown, space = ""): void {
    if (Array.isArray(schema)) for (const each of schema) this.define(each, space);
    if (typeof schema !== "object" || schema === null || Array.isArray(schema)) return;
    const { type, items, values, fields = [] } = schema as SchemaObject;
    const name = definedName(schema as SchemaObject, space);
    if (name !== undefined) this.#referenced.set(name, [schema as SchemaObject, space]);
    for (const part of [type, items, values, ...(fields as SchemaObject[]).map((field) => field.type)])
      this.define(part, name === undefined ? space : spaceOf(name));
  }

  of(given: unknown, space: string): Node {
    if (Array.isArray(given)) return this.#union(given.map((each) => this.of(each, space)));
    const schema = (typeof given === "string" ? { type: given } : given) as SchemaObject;
    const name = definedName(schema, space);
    if (name !== undefined) return this.#named.get(name) ?? this.#defined(schema, name);
    const { type } = schema;
    if (typeof type !== "string") return this.of(type, space);
    if (type === "array") return arrayOf(this.of(schema["items"], space));
    if (type === "map") return this.#map(this.of(schema["values"], space));
    const scalar = scalarOf(schema);
    if (scalar !== undefined) return leaf(type === "long" ? this.#library.exactLong : type, scalar);
    for (const full of [`${space}.${type}`, type]) {
      const [node, referenced] = [this.#named.get(full), this.#referenced.get(full)];
      if (node ?? referenced) return node ?? this.of(...referenced!);
    }
    throw new Error(`its schema does not define the type ${type}`);
  }

  #defined(schema: SchemaObject, name: string): Node {
    const { type, size, symbols } = schema;
    const own = `t${this.#named.size}`;
    if (type === "fixed" || type === "enum") {
      const node =
        type === "fixed" ? leaf({ type, name: own, size }, scalarOf(schema)!) : enumOf(symbols as string[]);
      this.#named.set(name, type === "fixed" ? { ...node, encoding: own } : node);
      return node;
    }
    // A record may contain itself, and is then converted through this node.
    let conversion: Conversion;
    const inner = (field: ColumnSpec | undefined): Conversion =>
      field?.nested?.kind === "struct"
        ? (raw) => node.conversion(field)!(raw)
        : (raw) => {
            conversion ??= node.conversion(undefined);
            return conversion!(raw);
          };
    this.#named.set(name, { encoding: own, part: () => ({ type: "any" }), conversion: inner });
    const fields = (schema["fields"] as SchemaObject[]).map(
      (field) => [String(field["name"]), this.of(field.type, spaceOf(name))] as const,
    );
    const encoding = recordEncoding(
      own,
      fields.map(([, part]) => part.encoding),
    );
    const isDecimal =
      name === "io.debezium.data.VariableScaleDecimal" &&
      String(fields.map(([key]) => key)) === "scale,value";
    const node = isDecimal ? leaf(encoding, variableDecimal) : recordOf(encoding, fields);
    this.#named.set(name, { ...node, encoding: own });
    return node;
  }

  #record(...encodings: unknown[]): object {
    return recordEncoding(`r${this.#records++}`, encodings);
  }

  /** A map is encoded like an array of its entries, which keeps the key `__proto__` too. */
  #map(value: Node): Node {
    return {
      encoding: { type: "array", items: this.#record("string", value.encoding) },
      hasDecimals: value.hasDecimals,
      part() {
        const part = value.part();
        return part.type === "any"
          ? part
          : { type: "mapOf", parts: [storedPart("", part, value.hasNulls === true)] };
      },
      conversion(field) {
        const nested = field && nestingOf(field);
        const convert = value.conversion(nested?.kind === "list" ? nested.item : undefined);
        return (raw) => Object.fromEntries((raw as Raw[]).map(({ f0, f1 }) => [f0, converted(convert, f1)]));
      },
    };
  }

  #union(branches: readonly Node[]): Node {
    const others = branches.filter(({ encoding }) => encoding !== "null");
    const hasNulls = others.length < branches.length;
    if (others.length <= 1) {
      const { fields: _fields, ...only } = others[0] ?? branches[0]!;
      return { ...only, encoding: branches.map(({ encoding }) => encoding), hasNulls };
    }
    // The library wraps each of several records in an object, whose key tells the branch.
    const encoding = branches.map((each) =>
      each.encoding === "null" ? "null" : this.#record(each.encoding),
    );
    return {
      encoding,
      hasNulls,
      hasDecimals: branches.some((each) => each.hasDecimals),
      part: () => ({ type: "any" }),
      conversion(field) {
        const byName = new Map(
          branches.map((each, at) => [(encoding[at] as Raw)["name"], each.conversion(field)]),
        );
        return (raw) => {
          const [name, { f0 }] = Object.entries(raw as Record<string, Raw>)[0]!;
          return converted(byName.get(name), f0);
        };
      },
    };
  }
}

function definedName({ type, name, namespace }: SchemaObject, space: string): string | undefined {
  if (!["record", "error", "enum", "fixed"].includes(type as string)) return undefined;
  const own = namespace ?? space;
  return String(name).includes(".") || own === "" ? String(name) : `${own}.${name}`;
}

function spaceOf(name: string): string {
  return name.slice(0, Math.max(0, name.lastIndexOf(".")));
}

function recordEncoding(name: string, encodings: readonly unknown[]): object {
  return { type: "record", name, fields: encodings.map((type, at) => ({ name: keyOf(at), type })) };
}

function leaf(encoding: unknown, { declared, isDecimal, conversion }: Scalar): Node {
  return {
    encoding,
    hasNulls: encoding === "null",
    hasDecimals: isDecimal,
    part: () => ({ type: declared }),
    conversion,
  };
}

/** Debezium's type for a `numeric` without a scale. */
const variableDecimal = decimal("string", (raw) =>
  unscaledText((raw as Raw)["f1"] as Buffer, (raw as Raw)["f0"] as number),
);

function enumOf(symbols: readonly string[]): Node {
  const symbolOf = (raw: unknown): string => {
    if (symbols[raw as number] === undefined) throw new Error(`has no symbol number ${raw}`);
    return symbols[raw as number]!;
  };
  return leaf("int", { declared: "string", conversion: () => symbolOf });
}

function arrayOf(item: Node): Node {
  return {
    encoding: { type: "array", items: item.encoding },
    hasDecimals: item.hasDecimals,
    part() {
      const part = item.part();
      return part.type === "any" ? part : listOf(storedPart("", part, item.hasNulls === true));
    },
    conversion(field) {
      const nested = field && nestingOf(field);
      const convert = item.conversion(nested?.kind === "list" ? nested.item : undefined);
      return convert && ((raw) => (raw as unknown[]).map((each) => converted(convert, each)));
    },
  };
}

function recordOf(encoding: object, fields: NonNullable<Node["fields"]>): Node {
  return {
    encoding,
    fields,
    hasDecimals: fields.some(([, node]) => node.hasDecimals),
    part: () =>
      fields.length === 0
        ? { type: "any" }
        : {
            type: "struct",
            parts: fields.map(([name, node]) => storedPart(name, node.part(), node.hasNulls === true)),
          },
    conversion(field) {
      const declared = field?.nested?.kind === "struct" ? new Map(field.nested.fields) : undefined;
      const parts = fields.flatMap(([name, node], at) =>
        declared?.has(name) === false
          ? []
          : { name, key: keyOf(at), convert: node.conversion(declared?.get(name)) },
      );
      return (raw) => {
        const record: Record<string, unknown> = {};
        for (const { name, key, convert } of parts)
          setField(record, name, converted(convert, (raw as Raw)[key]));
        return record;
      };
    },
  };
}
