/** The inputs that the docstring examples of steps, aggregators and window functions read. */

export interface ExampleTable {
  readonly fields: Readonly<Record<string, string>>;
  readonly rows: readonly Readonly<Record<string, string | number>>[];
}

export const exampleTables: Readonly<Record<string, ExampleTable>> = {
  sales: {
    fields: { shop: "string", day: "int32", price: "number" },
    rows: [
      { shop: "a", day: 1, price: 2 },
      { shop: "b", day: 1, price: 5 },
      { shop: "a", day: 2, price: 8 },
    ],
  },
  shops: {
    fields: { shop: "string", town: "string" },
    rows: [
      { shop: "a", town: "Ulm" },
      { shop: "b", town: "Graz" },
    ],
  },
  rates: {
    fields: { day: "int32", rate: "number" },
    rows: [
      { day: 0, rate: 1.1 },
      { day: 2, rate: 1.2 },
    ],
  },
};
