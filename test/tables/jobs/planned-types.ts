/** With `form=steps`, an output for each way in which types travel. With `form=exact`, the exact types. Otherwise the same rows in each format, with or without known types. */
import {
  arrow,
  count,
  csv,
  definePipeline,
  inFolders,
  lag,
  max,
  parquet,
  type Rows,
  rowNumber,
  sum,
} from "fanfold";

interface Sale {
  id: number;
  day: Date;
  note: string | undefined;
  price: number;
}

function stepsOf(sales: Rows<Sale>): Record<string, { write: Rows<unknown>["write"] }> {
  const days = sales.select("id", "day");
  return {
    sorted: sales
      .filter(({ day }) => day.getUTCFullYear() > 2000)
      .distinct()
      .orderBy("-id"),
    renamed: sales.rename({ id: "sale" }).drop("note"),
    mapped: sales.map(({ id, day }) => ({ sale: id, day, half: id / 2 })),
    replaced: days.withFields({ id: ({ id }) => id / 2 }),
    assigned: sales.select("id").filter((row) => {
      row.id /= 2;
      return true;
    }),
    shifted: days.filter(({ day }) => day.setUTCHours(5) > 0),
    grouped: sales.groupBy("day", { n: count(), top: max("id"), total: sum("price") }),
    windowed: sales.select("id").window({ by: "id", order: "id" }, { n: rowNumber(), before: lag("id") }),
    joined: days.joinOn(sales.select("id", "note"), "id", "full"),
    united: days.union(days.withFields({ id: ({ id }) => id / 2 })),
  };
}

export default definePipeline({
  name: "planned-types",
  inputs: {
    sales: csv({ fields: { id: "int32", day: "date", note: "string?", price: "number" } }),
    trades: csv({ fields: { at: "timestamp_us", cost: "decimal(6,2)" } }),
  },
  plan({ sales, trades }, { params }) {
    const { form } = params as { readonly form: string };
    if (form === "steps")
      return Object.fromEntries(
        Object.entries(stepsOf(sales)).map(([name, rows]) => [name, rows.write(parquet())]),
      );
    if (form === "exact")
      return {
        parquet: trades.write(parquet()),
        arrow: trades.write(arrow()),
        folders: trades.write(inFolders(["at"], parquet())),
        csv: trades.write(csv({ delimiter: ";", decimal: "," })),
        json: trades,
      };
    // After a flatMap, and with plain Dates, writers infer the types as releases do for all rows.
    const rows =
      form === "typed"
        ? sales
        : sales.flatMap((row) => [
            { ...row, day: new Date(row.day), id: form === "halved" ? row.id / 2 : row.id },
          ]);
    return {
      parquet: rows.write(parquet()),
      arrow: rows.write(arrow()),
      folders: rows.write(inFolders(["price"], parquet())),
      csv: rows.write(csv()),
    };
  },
});
