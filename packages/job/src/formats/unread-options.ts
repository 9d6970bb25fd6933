import type { DateColumns } from "./date-format.js";

interface Format {
  readonly reader: {
    readonly kind: string;
    readonly fields?: unknown;
    readonly nulls?: unknown;
    readonly guessed?: unknown;
  };
  readonly writer?: { readonly dates?: DateColumns };
}

/** Returns the problem of an input whose options need declared fields, and have none. Such a format can still write. */
export function unreadOptionOf(input: object): string | undefined {
  const { reader, writer } = input as Format;
  if (reader.fields !== undefined || reader.guessed !== undefined) return undefined;
  const { dateFormat, columns = [] } = writer?.dates ?? {};
  const hasPattern = dateFormat !== undefined || columns.length > 0;
  if (!hasPattern && reader.nulls === undefined) return undefined;
  const option = hasPattern ? "dateFormat" : "nulls";
  return `${reader.kind}: ${option} applies only to declared fields. Declare them, or use guess({ ${option} })`;
}
