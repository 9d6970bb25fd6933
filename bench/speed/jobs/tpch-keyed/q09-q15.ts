import { all, count, definePipeline, max, parquet, sum } from "fanfold";
import { date, during, nation, netPrice, number, orders, prices, string, supplier } from "./columns.js";

export const q09 = definePipeline({
  name: "q09",
  inputs: {
    supplier,
    nation,
    orders: parquet({ fields: { o_orderkey: number, o_orderdate: date } }),
    part: parquet({ fields: { p_partkey: number, p_name: string } }),
    partsupp: parquet({ fields: { ps_partkey: number, ps_suppkey: number, ps_supplycost: number } }),
    lineitem: parquet({
      fields: { ...prices, l_orderkey: number, l_partkey: number, l_suppkey: number, l_quantity: number },
    }),
  },
  plan({ orders, lineitem, part, partsupp, supplier, nation }) {
    const homes = supplier
      .keyBy("s_nationkey", "s_suppkey")
      .join("nations", nation.keyBy("n_nationkey", "n_name"))
      .keyBy(
        ([, [id]]) => id,
        ([, [, name]]) => name,
      )
      .toMap("homes");
    const costs = partsupp
      .keyBy("ps_partkey")
      .join("green", part.filter((p) => p.p_name.includes("green")).keyBy("p_partkey", "p_partkey"))
      .keyBy(
        ([, [ps]]) => [ps.ps_partkey, ps.ps_suppkey] as const,
        ([, [ps]]) => ps.ps_supplycost,
      );
    const answer = lineitem
      .keyBy((l) => [l.l_partkey, l.l_suppkey] as const)
      .join("costs", costs)
      .keyBy(
        ([, [l]]) => l.l_orderkey,
        ([, [l, cost]]) => ({ supplier: l.l_suppkey, profit: netPrice(l) - cost * l.l_quantity }),
      )
      .join(
        "orders",
        orders.keyBy(
          (o) => o.o_orderkey,
          (o) => o.o_orderdate.getUTCFullYear(),
        ),
      )
      .map(
        ([, [item, year]], { homes }) => ({ name: homes.get(item.supplier)!, year, profit: item.profit }),
        { homes },
      )
      .keyBy(
        (row) => [row.name, row.year] as const,
        (row) => row.profit,
      )
      .reduce("profit", sum())
      .sortBy("order", ([[name, year]]) => [name, -year])
      .map(([[nation, o_year], sum_profit]) => ({ nation, o_year, sum_profit }));
    return { answer };
  },
});

export const q10 = definePipeline({
  name: "q10",
  inputs: {
    orders,
    nation,
    customer: parquet({
      fields: {
        c_custkey: number,
        c_name: string,
        c_acctbal: number,
        c_nationkey: number,
        c_address: string,
        c_phone: string,
        c_comment: string,
      },
    }),
    lineitem: parquet({ fields: { ...prices, l_orderkey: number, l_returnflag: string } }),
  },
  plan({ customer, orders, lineitem, nation }) {
    const isInQuarter = during("1993-10-01", "1994-01-01");
    const names = nation.keyBy("n_nationkey", "n_name").toMap("names");
    const answer = lineitem
      .filter((l) => l.l_returnflag === "R")
      .keyBy((l) => l.l_orderkey, netPrice)
      .join("orders", orders.filter((o) => isInQuarter(o.o_orderdate)).keyBy("o_orderkey", "o_custkey"))
      .keyBy(
        ([, [, buyer]]) => buyer,
        ([, [net]]) => net,
      )
      .reduce("revenue", sum())
      .join("customers", customer.keyBy("c_custkey"))
      .map(
        ([, [revenue, { c_nationkey, ...c }]], { names }) => ({
          ...c,
          revenue,
          n_name: names.get(c_nationkey),
        }),
        { names },
      )
      .sortBy("order", (row) => -row.revenue);
    return { answer };
  },
});

export const q11 = definePipeline({
  name: "q11",
  inputs: {
    supplier,
    nation,
    partsupp: parquet({
      fields: { ps_partkey: number, ps_suppkey: number, ps_supplycost: number, ps_availqty: number },
    }),
  },
  plan({ partsupp, supplier, nation }) {
    const suppliers = supplier
      .keyBy("s_nationkey", "s_suppkey")
      .join("germany", nation.filter((n) => n.n_name === "GERMANY").keyBy("n_nationkey"))
      .keyBy(
        ([, [id]]) => id,
        () => true,
      );
    const stock = partsupp
      .keyBy("ps_suppkey")
      .join("suppliers", suppliers)
      .keyBy(
        ([, [ps]]) => ps.ps_partkey,
        ([, [ps]]) => ps.ps_supplycost * ps.ps_availqty,
      )
      .reduce("value", sum());
    const total = stock.map(([, value]) => value).total("total", sum());
    const answer = stock
      .filter(([, value], { total }) => value > total * 0.0001, { total })
      .sortBy("order", ([id, value]) => [-value, id])
      .map(([ps_partkey, value]) => ({ ps_partkey, value }));
    return { answer };
  },
});

export const q12 = definePipeline({
  name: "q12",
  inputs: {
    orders: parquet({ fields: { o_orderkey: number, o_orderpriority: string } }),
    lineitem: parquet({
      fields: {
        l_orderkey: number,
        l_shipmode: string,
        l_shipdate: date,
        l_commitdate: date,
        l_receiptdate: date,
      },
    }),
  },
  plan({ orders, lineitem }) {
    const isInYear = during("1994-01-01", "1995-01-01");
    const answer = lineitem
      .filter((l) => (l.l_shipmode === "MAIL" || l.l_shipmode === "SHIP") && isInYear(l.l_receiptdate))
      .filter((l) => l.l_shipdate < l.l_commitdate && l.l_commitdate < l.l_receiptdate)
      .keyBy("l_orderkey", "l_shipmode")
      .join("orders", orders.keyBy("o_orderkey", "o_orderpriority"))
      .keyBy(
        ([, [mode]]) => mode,
        ([, [, priority]]) => Number(priority === "1-URGENT" || priority === "2-HIGH"),
      )
      .reduce("mode", all({ high: sum(), lines: count() }))
      .sortBy("order", ([key]) => key)
      .map(([l_shipmode, { high, lines }]) => ({
        l_shipmode,
        high_line_count: high,
        low_line_count: lines - high,
      }));
    return { answer };
  },
});

export const q13 = definePipeline({
  name: "q13",
  inputs: {
    customer: parquet({ fields: { c_custkey: number } }),
    orders: parquet({ fields: { o_custkey: number, o_comment: string } }),
  },
  plan({ customer, orders }) {
    const counts = orders
      .filter((o) => !/special.*requests/.test(o.o_comment))
      .keyBy(
        (o) => o.o_custkey,
        () => 1,
      )
      .reduce("orders", sum());
    const answer = customer
      .keyBy("c_custkey", "c_custkey")
      .join("customers", counts, "left")
      .keyBy(
        ([, [, n]]) => n ?? 0,
        () => 1,
      )
      .reduce("distribution", sum())
      .sortBy("order", ([n, customers]) => [-customers, -n])
      .map(([c_count, custdist]) => ({ c_count, custdist }));
    return { answer };
  },
});

export const q14 = definePipeline({
  name: "q14",
  inputs: {
    part: parquet({ fields: { p_partkey: number, p_type: string } }),
    lineitem: parquet({ fields: { ...prices, l_partkey: number, l_shipdate: date } }),
  },
  plan({ lineitem, part }) {
    const isInMonth = during("1995-09-01", "1995-10-01");
    const answer = lineitem
      .filter((l) => isInMonth(l.l_shipdate))
      .keyBy((l) => l.l_partkey, netPrice)
      .join("parts", part.keyBy("p_partkey", "p_type"))
      .map(([, [net, type]]) => ({ net, promoted: type.startsWith("PROMO") ? net : 0 }))
      .total("revenue", all({ promoted: sum("promoted"), total: sum("net") }))
      .map(({ promoted, total }) => ({ promo_revenue: (100 * promoted) / total }));
    return { answer };
  },
});

export const q15 = definePipeline({
  name: "q15",
  inputs: {
    supplier: parquet({ fields: { s_suppkey: number, s_name: string, s_address: string, s_phone: string } }),
    lineitem: parquet({ fields: { ...prices, l_suppkey: number, l_shipdate: date } }),
  },
  plan({ lineitem, supplier }) {
    const isInQuarter = during("1996-01-01", "1996-04-01");
    const revenues = lineitem
      .filter((l) => isInQuarter(l.l_shipdate))
      .keyBy((l) => l.l_suppkey, netPrice)
      .reduce("revenue", sum());
    const highest = revenues.map(([, revenue]) => revenue).total("highest", max());
    const answer = revenues
      .filter(([, revenue], { highest }) => revenue === highest, { highest })
      .join("suppliers", supplier.keyBy("s_suppkey"))
      .sortBy("order", ([key]) => key)
      .map(([, [total_revenue, s]]) => ({ ...s, total_revenue }));
    return { answer };
  },
});
