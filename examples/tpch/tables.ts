/** The columns of the TPC-H tables that the queries use. */
import { parquet } from "fanfold";

export const lineitem = parquet({
  fields: {
    l_orderkey: "number",
    l_partkey: "number",
    l_suppkey: "number",
    l_quantity: "number",
    l_extendedprice: "number",
    l_discount: "number",
    l_tax: "number",
    l_returnflag: "string",
    l_linestatus: "string",
    l_shipdate: "date",
    l_commitdate: "date",
    l_receiptdate: "date",
    l_shipinstruct: "string",
    l_shipmode: "string",
  },
});

export const orders = parquet({
  fields: {
    o_orderkey: "number",
    o_custkey: "number",
    o_orderstatus: "string",
    o_totalprice: "number",
    o_orderdate: "date",
    o_orderpriority: "string",
    o_shippriority: "int32",
    o_comment: "string",
  },
});

export const customer = parquet({
  fields: {
    c_custkey: "number",
    c_name: "string",
    c_address: "string",
    c_nationkey: "number",
    c_phone: "string",
    c_acctbal: "number",
    c_mktsegment: "string",
    c_comment: "string",
  },
});

export const part = parquet({
  fields: {
    p_partkey: "number",
    p_name: "string",
    p_mfgr: "string",
    p_brand: "string",
    p_type: "string",
    p_size: "int32",
    p_container: "string",
  },
});

export const partsupp = parquet({
  fields: { ps_partkey: "number", ps_suppkey: "number", ps_availqty: "int32", ps_supplycost: "number" },
});

export const supplier = parquet({
  fields: {
    s_suppkey: "number",
    s_name: "string",
    s_address: "string",
    s_nationkey: "number",
    s_phone: "string",
    s_acctbal: "number",
    s_comment: "string",
  },
});

export const nation = parquet({ fields: { n_nationkey: "number", n_name: "string", n_regionkey: "number" } });

export const region = parquet({ fields: { r_regionkey: "number", r_name: "string" } });

/** The price of a line item after its discount. */
export const netPrice = (item: { l_extendedprice: number; l_discount: number }): number =>
  item.l_extendedprice * (1 - item.l_discount);
