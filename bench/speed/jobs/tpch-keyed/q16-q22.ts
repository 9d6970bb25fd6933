import { all, collect, count, definePipeline, distinct, mean, parquet, sum } from "fanfold";
import { date, during, nation, netPrice, number, prices, string } from "./columns.js";

export const q16 = definePipeline({
  name: "q16",
  inputs: {
    part: parquet({ fields: { p_partkey: number, p_brand: string, p_type: string, p_size: number } }),
    partsupp: parquet({ fields: { ps_partkey: number, ps_suppkey: number } }),
    supplier: parquet({ fields: { s_suppkey: number, s_comment: string } }),
  },
  plan({ part, partsupp, supplier }) {
    const criticized = supplier
      .filter((s) => /Customer.*Complaints/.test(s.s_comment))
      .keyBy("s_suppkey")
      .toMap("criticized");
    const answer = part
      .filter((p) => p.p_brand !== "Brand#45" && !p.p_type.startsWith("MEDIUM POLISHED"))
      .filter((p) => [49, 14, 23, 45, 19, 3, 36, 9].includes(p.p_size))
      .keyBy("p_partkey")
      .join("offers", partsupp.keyBy("ps_partkey", "ps_suppkey"))
      .filter(([, [, id]], { criticized }) => !criticized.has(id), { criticized })
      .keyBy(
        ([, [p]]) => [p.p_brand, p.p_type, p.p_size] as const,
        ([, [, id]]) => id,
      )
      .reduce("suppliers", distinct())
      .map(([[p_brand, p_type, p_size], ids]) => ({ p_brand, p_type, p_size, supplier_cnt: ids.length }))
      .sortBy("order", (row) => [-row.supplier_cnt, row.p_brand, row.p_type, row.p_size]);
    return { answer };
  },
});

export const q17 = definePipeline({
  name: "q17",
  inputs: {
    part: parquet({ fields: { p_partkey: number, p_brand: string, p_container: string } }),
    lineitem: parquet({ fields: { l_partkey: number, l_quantity: number, l_extendedprice: number } }),
  },
  plan({ lineitem, part }) {
    const parts = part.filter((p) => p.p_brand === "Brand#23" && p.p_container === "MED BAG");
    const answer = lineitem
      .keyBy("l_partkey")
      .join("parts", parts.keyBy("p_partkey", "p_partkey"))
      .mapValues(([l]) => l)
      .reduce("items", all({ usual: mean("l_quantity"), items: collect() }))
      .flatMap(([, { usual, items }]) =>
        (items as { l_quantity: number; l_extendedprice: number }[]).filter(
          (l) => l.l_quantity < 0.2 * usual,
        ),
      )
      .total("revenue", sum("l_extendedprice"))
      .map((revenue) => ({ avg_yearly: revenue / 7 }));
    return { answer };
  },
});

export const q18 = definePipeline({
  name: "q18",
  inputs: {
    customer: parquet({ fields: { c_custkey: number, c_name: string } }),
    orders: parquet({
      fields: { o_orderkey: number, o_custkey: number, o_orderdate: date, o_totalprice: number },
    }),
    lineitem: parquet({ fields: { l_orderkey: number, l_quantity: number } }),
  },
  plan: ({ customer, orders, lineitem }) => ({
    answer: lineitem
      .keyBy("l_orderkey", "l_quantity")
      .reduce("quantity", sum())
      .filter(([, quantity]) => quantity > 300)
      .join("orders", orders.keyBy("o_orderkey"))
      .keyBy(
        ([, [, o]]) => o.o_custkey,
        ([, pair]) => pair,
      )
      .join("customers", customer.keyBy("c_custkey"))
      .map(([, [[quantity, { o_custkey: _id, ...o }], c]]) => ({ ...c, ...o, quantity }))
      .sortBy("order", (row) => [-row.o_totalprice, row.o_orderdate]),
  }),
});

export const q19 = definePipeline({
  name: "q19",
  inputs: {
    part: parquet({ fields: { p_partkey: number, p_brand: string, p_container: string, p_size: number } }),
    lineitem: parquet({
      fields: {
        ...prices,
        l_partkey: number,
        l_quantity: number,
        l_shipmode: string,
        l_shipinstruct: string,
      },
    }),
  },
  plan({ lineitem, part }) {
    const kinds = [
      { brand: "Brand#12", container: /^SM (CASE|BOX|PACK|PKG)$/, size: 5, least: 1 },
      { brand: "Brand#23", container: /^MED (BAG|BOX|PACK|PKG)$/, size: 10, least: 10 },
      { brand: "Brand#34", container: /^LG (CASE|BOX|PACK|PKG)$/, size: 15, least: 20 },
    ];
    const parts = part.flatMap((p) =>
      kinds
        .filter(
          ({ brand, container, size }) =>
            p.p_brand === brand && container.test(p.p_container) && p.p_size <= size,
        )
        .map(({ least }) => ({ id: p.p_partkey, least })),
    );
    const answer = lineitem
      .filter(
        (l) =>
          (l.l_shipmode === "AIR" || l.l_shipmode === "AIR REG") && l.l_shipinstruct === "DELIVER IN PERSON",
      )
      .keyBy("l_partkey")
      .join("parts", parts.keyBy("id", "least"))
      .filter(([, [l, least]]) => l.l_quantity >= least && l.l_quantity <= least + 10)
      .map(([, [l]]) => netPrice(l))
      .total("revenue", sum())
      .map((revenue) => ({ revenue }));
    return { answer };
  },
});

export const q20 = definePipeline({
  name: "q20",
  inputs: {
    nation,
    part: parquet({ fields: { p_partkey: number, p_name: string } }),
    partsupp: parquet({ fields: { ps_partkey: number, ps_suppkey: number, ps_availqty: number } }),
    supplier: parquet({
      fields: { s_suppkey: number, s_nationkey: number, s_name: string, s_address: string },
    }),
    lineitem: parquet({
      fields: { l_partkey: number, l_suppkey: number, l_quantity: number, l_shipdate: date },
    }),
  },
  plan({ lineitem, part, partsupp, supplier, nation }) {
    const isInYear = during("1994-01-01", "1995-01-01");
    const forest = part
      .filter((p) => p.p_name.startsWith("forest"))
      .keyBy("p_partkey", "p_partkey")
      .toMap("forest");
    const excess = lineitem
      .filter((l, { forest }) => forest.has(l.l_partkey) && isInYear(l.l_shipdate), { forest })
      .keyBy(["l_partkey", "l_suppkey"], "l_quantity")
      .reduce("shipped", sum())
      .join("stock", partsupp.keyBy(["ps_partkey", "ps_suppkey"], "ps_availqty"))
      .filter(([, [shipped, held]]) => held > shipped / 2)
      .keyBy(
        ([[, id]]) => id,
        () => 1,
      )
      .reduce("excess", sum());
    const answer = supplier
      .keyBy("s_nationkey")
      .join("canada", nation.filter((n) => n.n_name === "CANADA").keyBy("n_nationkey"))
      .keyBy(
        ([, [s]]) => s.s_suppkey,
        ([, [s]]) => ({ s_name: s.s_name, s_address: s.s_address }),
      )
      .join("suppliers", excess)
      .map(([, [s]]) => s)
      .sortBy("order", (s) => s.s_name);
    return { answer };
  },
});

export const q21 = definePipeline({
  name: "q21",
  inputs: {
    nation,
    orders: parquet({ fields: { o_orderkey: number, o_orderstatus: string } }),
    supplier: parquet({ fields: { s_suppkey: number, s_nationkey: number, s_name: string } }),
    lineitem: parquet({
      fields: { l_orderkey: number, l_suppkey: number, l_commitdate: date, l_receiptdate: date },
    }),
  },
  plan({ orders, lineitem, supplier, nation }) {
    const names = supplier
      .keyBy("s_nationkey")
      .join("arabia", nation.filter((n) => n.n_name === "SAUDI ARABIA").keyBy("n_nationkey"))
      .keyBy(
        ([, [s]]) => s.s_suppkey,
        ([, [s]]) => s.s_name,
      )
      .toMap("names");
    const answer = lineitem
      .keyBy(
        (l) => l.l_orderkey,
        (l) => [l.l_suppkey, l.l_receiptdate.getTime() > l.l_commitdate.getTime()] as const,
      )
      .reduce("items", collect())
      .flatMap(
        ([order, items], { names }) => {
          const late = items.filter(([, isLate]) => isLate).map(([id]) => id);
          const name = names.get(late[0] ?? -1);
          const isAlone = late.every((id) => id === late[0]) && items.some(([id]) => id !== late[0]);
          return name !== undefined && isAlone ? late.map(() => ({ order, name })) : [];
        },
        { names },
      )
      .keyBy("order", "name")
      .join("finished", orders.filter((o) => o.o_orderstatus === "F").keyBy("o_orderkey", "o_orderstatus"))
      .keyBy(
        ([, [name]]) => name,
        () => 1,
      )
      .reduce("waits", sum())
      .sortBy("order", ([name, waits]) => [-waits, name])
      .map(([s_name, numwait]) => ({ s_name, numwait }));
    return { answer };
  },
});

export const q22 = definePipeline({
  name: "q22",
  inputs: {
    customer: parquet({ fields: { c_custkey: number, c_phone: string, c_acctbal: number } }),
    orders: parquet({ fields: { o_custkey: number } }),
  },
  plan({ customer, orders }) {
    const customers = customer
      .map((c) => ({ id: c.c_custkey, code: c.c_phone.slice(0, 2), balance: c.c_acctbal }))
      .filter((c) => ["13", "31", "23", "29", "30", "18", "17"].includes(c.code));
    const average = customers.filter((c) => c.balance > 0).total("average", mean("balance"));
    const answer = customers
      .filter((c, { average }) => c.balance > average, { average })
      .keyBy("id")
      .join(
        "orders",
        orders
          .keyBy(
            (o) => o.o_custkey,
            () => 1,
          )
          .reduce("buyers", sum()),
        "left",
      )
      .filter(([, [, n]]) => n === undefined)
      .keyBy(
        ([, [c]]) => c.code,
        ([, [c]]) => c.balance,
      )
      .reduce("country", all({ numcust: count(), totacctbal: sum() }))
      .sortBy("order", ([key]) => key)
      .map(([cntrycode, sums]) => ({ cntrycode, ...sums }));
    return { answer };
  },
});
