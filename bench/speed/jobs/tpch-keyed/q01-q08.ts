import { all, collect, count, definePipeline, mean, parquet, sum } from "fanfold";
import {
  customer,
  date,
  during,
  nation,
  netPrice,
  number,
  orders,
  prices,
  region,
  string,
  supplier,
} from "./columns.js";

export const q01 = definePipeline({
  name: "q01",
  inputs: {
    lineitem: parquet({
      fields: {
        ...prices,
        l_quantity: number,
        l_tax: number,
        l_returnflag: string,
        l_linestatus: string,
        l_shipdate: date,
      },
    }),
  },
  plan({ lineitem }) {
    const isShipped = during("1900-01-01", "1998-09-03");
    const answer = lineitem
      .filter((l) => isShipped(l.l_shipdate))
      .keyBy(
        (l) => [l.l_returnflag, l.l_linestatus] as const,
        (l) => ({
          quantity: l.l_quantity,
          price: l.l_extendedprice,
          discount: l.l_discount,
          net: netPrice(l),
          charge: netPrice(l) * (1 + l.l_tax),
        }),
      )
      .reduce(
        "status",
        all({
          sum_qty: sum("quantity"),
          sum_base_price: sum("price"),
          sum_disc_price: sum("net"),
          sum_charge: sum("charge"),
          avg_qty: mean("quantity"),
          avg_price: mean("price"),
          avg_disc: mean("discount"),
          count_order: count(),
        }),
      )
      .sortBy("order", ([key]) => key)
      .map(([[l_returnflag, l_linestatus], sums]) => ({ l_returnflag, l_linestatus, ...sums }));
    return { answer };
  },
});

export const q02 = definePipeline({
  name: "q02",
  inputs: {
    part: parquet({ fields: { p_partkey: number, p_mfgr: string, p_size: number, p_type: string } }),
    partsupp: parquet({ fields: { ps_partkey: number, ps_suppkey: number, ps_supplycost: number } }),
    supplier: parquet({
      fields: {
        s_suppkey: number,
        s_nationkey: number,
        s_acctbal: number,
        s_name: string,
        s_address: string,
        s_phone: string,
        s_comment: string,
      },
    }),
    nation,
    region,
  },
  plan({ part, partsupp, supplier, nation, region }) {
    const nations = nation
      .keyBy("n_regionkey")
      .join("europe", region.filter((r) => r.r_name === "EUROPE").keyBy("r_regionkey"))
      .keyBy(
        ([, [n]]) => n.n_nationkey,
        ([, [n]]) => n.n_name,
      );
    const suppliers = supplier
      .keyBy("s_nationkey")
      .join("nations", nations)
      .keyBy(
        ([, [s]]) => s.s_suppkey,
        ([, pair]) => pair,
      );
    const answer = partsupp
      .keyBy("ps_partkey")
      .join(
        "parts",
        part.filter((p) => p.p_size === 15 && p.p_type.endsWith("BRASS")).keyBy("p_partkey", "p_mfgr"),
      )
      .keyBy(
        ([, [ps]]) => ps.ps_suppkey,
        ([, pair]) => pair,
      )
      .join("suppliers", suppliers)
      .keyBy(
        ([, [[ps]]]) => ps.ps_partkey,
        ([, pair]) => pair,
      )
      .reduce("offers", collect())
      .flatMap(([p_partkey, offers]) => {
        const lowest = Math.min(...offers.map(([[ps]]) => ps.ps_supplycost));
        return offers
          .filter(([[ps]]) => ps.ps_supplycost === lowest)
          .map(([[, p_mfgr], [{ s_suppkey: _id, s_nationkey: _nation, ...s }, n_name]]) => ({
            ...s,
            n_name,
            p_partkey,
            p_mfgr,
          }));
      })
      .sortBy("order", (row) => [-row.s_acctbal, row.n_name, row.s_name, row.p_partkey]);
    return { answer };
  },
});

export const q03 = definePipeline({
  name: "q03",
  inputs: {
    customer: parquet({ fields: { c_custkey: number, c_mktsegment: string } }),
    orders: parquet({
      fields: { o_orderkey: number, o_custkey: number, o_orderdate: date, o_shippriority: number },
    }),
    lineitem: parquet({ fields: { ...prices, l_orderkey: number, l_shipdate: date } }),
  },
  plan({ customer, orders, lineitem }) {
    const day = Date.parse("1995-03-15");
    const placed = orders
      .filter((o) => o.o_orderdate.getTime() < day)
      .keyBy("o_custkey")
      .join("builders", customer.filter((c) => c.c_mktsegment === "BUILDING").keyBy("c_custkey", "c_custkey"))
      .keyBy(
        ([, [o]]) => o.o_orderkey,
        ([, [o]]) => o,
      );
    const answer = lineitem
      .filter((l) => l.l_shipdate.getTime() > day)
      .keyBy((l) => l.l_orderkey, netPrice)
      .join("placed", placed)
      .keyBy(
        ([key, [, o]]) => [key, o.o_orderdate, o.o_shippriority] as const,
        ([, [net]]) => net,
      )
      .reduce("revenue", sum())
      .map(([[l_orderkey, o_orderdate, o_shippriority], revenue]) => ({
        l_orderkey,
        revenue,
        o_orderdate,
        o_shippriority,
      }))
      .sortBy("order", (row) => [-row.revenue, row.o_orderdate]);
    return { answer };
  },
});

export const q04 = definePipeline({
  name: "q04",
  inputs: {
    orders: parquet({ fields: { o_orderkey: number, o_orderdate: date, o_orderpriority: string } }),
    lineitem: parquet({ fields: { l_orderkey: number, l_commitdate: date, l_receiptdate: date } }),
  },
  plan({ orders, lineitem }) {
    const isInQuarter = during("1993-07-01", "1993-10-01");
    const late = lineitem
      .filter((l) => l.l_commitdate.getTime() < l.l_receiptdate.getTime())
      .keyBy(
        (l) => l.l_orderkey,
        () => 1,
      )
      .reduce("late", sum());
    const answer = orders
      .filter((o) => isInQuarter(o.o_orderdate))
      .keyBy("o_orderkey", "o_orderpriority")
      .join("orders", late)
      .keyBy(
        ([, [priority]]) => priority,
        () => 1,
      )
      .reduce("priority", sum())
      .sortBy("order", ([key]) => key)
      .map(([o_orderpriority, order_count]) => ({ o_orderpriority, order_count }));
    return { answer };
  },
});

export const q05 = definePipeline({
  name: "q05",
  inputs: {
    customer,
    orders,
    supplier,
    nation,
    region,
    lineitem: parquet({ fields: { ...prices, l_orderkey: number, l_suppkey: number } }),
  },
  plan({ customer, orders, lineitem, supplier, nation, region }) {
    const nations = nation
      .keyBy("n_regionkey")
      .join("asia", region.filter((r) => r.r_name === "ASIA").keyBy("r_regionkey"))
      .keyBy(
        ([, [n]]) => n.n_nationkey,
        ([, [n]]) => n.n_name,
      )
      .toMap("nations");
    const homes = supplier.keyBy("s_suppkey", "s_nationkey").toMap("homes");
    const buyers = customer.filter((c, { nations }) => nations.has(c.c_nationkey), { nations });
    const answer = orders
      .filter((o) => o.o_orderdate.getUTCFullYear() === 1994)
      .keyBy("o_custkey", "o_orderkey")
      .join("buyers", buyers.keyBy("c_custkey", "c_nationkey"))
      .keyBy(
        ([, [order]]) => order,
        ([, [, home]]) => home,
      )
      .join("items", lineitem.keyBy("l_orderkey"))
      .filter(([, [home, l]], { homes }) => homes.get(l.l_suppkey) === home, { homes })
      .keyBy(
        ([, [home]]) => home,
        ([, [, l]]) => netPrice(l),
      )
      .reduce("revenue", sum())
      .map(([home, revenue], { nations }) => ({ n_name: nations.get(home), revenue }), { nations })
      .sortBy("order", (row) => -row.revenue);
    return { answer };
  },
});

export const q06 = definePipeline({
  name: "q06",
  inputs: { lineitem: parquet({ fields: { ...prices, l_quantity: number, l_shipdate: date } }) },
  plan({ lineitem }) {
    const isInYear = during("1994-01-01", "1995-01-01");
    const answer = lineitem
      .filter(
        (l) => isInYear(l.l_shipdate) && l.l_quantity < 24 && l.l_discount >= 0.05 && l.l_discount <= 0.07,
      )
      .map((l) => l.l_extendedprice * l.l_discount)
      .total("revenue", sum())
      .map((revenue) => ({ revenue }));
    return { answer };
  },
});

export const q07 = definePipeline({
  name: "q07",
  inputs: {
    customer,
    supplier,
    nation,
    orders: parquet({ fields: { o_orderkey: number, o_custkey: number } }),
    lineitem: parquet({ fields: { ...prices, l_orderkey: number, l_suppkey: number, l_shipdate: date } }),
  },
  plan({ customer, orders, lineitem, supplier, nation }) {
    const nations = nation
      .filter((n) => n.n_name === "FRANCE" || n.n_name === "GERMANY")
      .keyBy("n_nationkey", "n_name");
    const from = supplier
      .keyBy("s_nationkey", "s_suppkey")
      .join("from", nations)
      .keyBy(
        ([, [id]]) => id,
        ([, [, name]]) => name,
      );
    const to = customer
      .keyBy("c_nationkey", "c_custkey")
      .join("to", nations)
      .keyBy(
        ([, [id]]) => id,
        ([, [, name]]) => name,
      );
    const placed = orders
      .keyBy("o_custkey", "o_orderkey")
      .join("buyers", to)
      .keyBy(
        ([, [id]]) => id,
        ([, [, name]]) => name,
      );
    const isInYears = during("1995-01-01", "1997-01-01");
    const answer = lineitem
      .filter((l) => isInYears(l.l_shipdate))
      .keyBy("l_suppkey")
      .join("suppliers", from)
      .keyBy(
        ([, [l]]) => l.l_orderkey,
        ([, [l, name]]) => ({ name, year: l.l_shipdate.getUTCFullYear(), net: netPrice(l) }),
      )
      .join("orders", placed)
      .filter(([, [item, name]]) => item.name !== name)
      .keyBy(
        ([, [item, name]]) => [item.name, name, item.year] as const,
        ([, [item]]) => item.net,
      )
      .reduce("revenue", sum())
      .sortBy("order", ([key]) => key)
      .map(([[supp_nation, cust_nation, l_year], revenue]) => ({
        supp_nation,
        cust_nation,
        l_year,
        revenue,
      }));
    return { answer };
  },
});

export const q08 = definePipeline({
  name: "q08",
  inputs: {
    customer,
    orders,
    supplier,
    nation,
    region,
    part: parquet({ fields: { p_partkey: number, p_type: string } }),
    lineitem: parquet({ fields: { ...prices, l_orderkey: number, l_partkey: number, l_suppkey: number } }),
  },
  plan({ customer, orders, lineitem, part, supplier, nation, region }) {
    const markets = nation
      .keyBy("n_regionkey", "n_nationkey")
      .join("america", region.filter((r) => r.r_name === "AMERICA").keyBy("r_regionkey"))
      .keyBy(
        ([, [id]]) => id,
        () => true,
      );
    const buyers = customer
      .keyBy("c_nationkey", "c_custkey")
      .join("markets", markets)
      .keyBy(
        ([, [id]]) => id,
        () => true,
      );
    const isInYears = during("1995-01-01", "1997-01-01");
    const placed = orders
      .filter((o) => isInYears(o.o_orderdate))
      .keyBy("o_custkey")
      .join("buyers", buyers)
      .keyBy(
        ([, [o]]) => o.o_orderkey,
        ([, [o]]) => o.o_orderdate.getUTCFullYear(),
      );
    const homes = supplier
      .keyBy("s_nationkey", "s_suppkey")
      .join("nations", nation.keyBy("n_nationkey", "n_name"))
      .keyBy(
        ([, [id]]) => id,
        ([, [, name]]) => name,
      )
      .toMap("homes");
    const answer = lineitem
      .keyBy("l_partkey")
      .join(
        "parts",
        part.filter((p) => p.p_type === "ECONOMY ANODIZED STEEL").keyBy("p_partkey", "p_partkey"),
      )
      .keyBy(
        ([, [l]]) => l.l_orderkey,
        ([, [l]]) => l,
      )
      .join("orders", placed)
      .map(
        ([, [l, year]], { homes }) => ({
          year,
          total: netPrice(l),
          brazil: homes.get(l.l_suppkey) === "BRAZIL" ? netPrice(l) : 0,
        }),
        { homes },
      )
      .keyBy("year")
      .reduce("year", all({ brazil: sum("brazil"), total: sum("total") }))
      .sortBy("order", ([key]) => key)
      .map(([o_year, { brazil, total }]) => ({ o_year, mkt_share: brazil / total }));
    return { answer };
  },
});
