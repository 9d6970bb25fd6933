-- The 22 queries in order, for DuckDB. They use subqueries where the pipelines use joins, so that both do not share a mistake.

SELECT l_returnflag, l_linestatus, sum(l_quantity) sum_qty, sum(l_extendedprice) sum_base_price, sum(net) sum_disc_price,
  sum(net * (1 + l_tax)) sum_charge, avg(l_quantity) avg_qty, avg(l_extendedprice) avg_price, avg(l_discount) avg_disc, count(*) count_order
FROM items WHERE l_shipdate <= DATE '1998-12-01' - 90 GROUP BY ALL ORDER BY 1, 2;

WITH offers AS (
  FROM partsupp JOIN suppliers ON s_suppkey = ps_suppkey JOIN region ON r_regionkey = n_regionkey WHERE r_name = 'EUROPE')
SELECT s_acctbal, s_name, n_name, p_partkey, p_mfgr, s_address, s_phone, s_comment FROM part JOIN offers ON ps_partkey = p_partkey
WHERE p_size = 15 AND p_type LIKE '%BRASS' AND ps_supplycost = (SELECT min(ps_supplycost) FROM offers WHERE ps_partkey = p_partkey)
ORDER BY 1 DESC, 3, 2, 4 LIMIT 100;

SELECT l_orderkey, sum(net) revenue, o_orderdate, o_shippriority FROM sales
WHERE c_mktsegment = 'BUILDING' AND o_orderdate < '1995-03-15' AND l_shipdate > '1995-03-15' GROUP BY ALL ORDER BY 2 DESC, 3 LIMIT 10;

SELECT o_orderpriority, count(*) order_count FROM orders WHERE date_trunc('quarter', o_orderdate) = '1993-07-01'
  AND EXISTS (FROM lineitem WHERE l_orderkey = o_orderkey AND l_commitdate < l_receiptdate) GROUP BY ALL ORDER BY 1;

SELECT n_name, sum(net) revenue FROM sales JOIN suppliers ON s_suppkey = l_suppkey JOIN region ON r_regionkey = n_regionkey
WHERE c_nationkey = s_nationkey AND r_name = 'ASIA' AND year(o_orderdate) = 1994 GROUP BY ALL ORDER BY 2 DESC;

SELECT sum(l_extendedprice * l_discount) revenue FROM lineitem
WHERE year(l_shipdate) = 1994 AND abs(l_discount - 0.06) <= 0.01 AND l_quantity < 24;

SELECT s.n_name supp_nation, c.n_name cust_nation, year(l_shipdate) l_year, sum(net) revenue
FROM sales JOIN suppliers s ON s_suppkey = l_suppkey JOIN nation c ON c.n_nationkey = c_nationkey
WHERE [s.n_name, c.n_name] IN (['FRANCE', 'GERMANY'], ['GERMANY', 'FRANCE']) AND year(l_shipdate) IN (1995, 1996) GROUP BY ALL ORDER BY ALL;

SELECT year(o_orderdate) o_year, sum(if(s.n_name = 'BRAZIL', net, 0)) / sum(net) mkt_share
FROM sales JOIN part ON p_partkey = l_partkey JOIN suppliers s ON s_suppkey = l_suppkey
  JOIN nation c ON c.n_nationkey = c_nationkey JOIN region ON r_regionkey = c.n_regionkey
WHERE r_name = 'AMERICA' AND year(o_orderdate) IN (1995, 1996) AND p_type = 'ECONOMY ANODIZED STEEL' GROUP BY ALL ORDER BY 1;

SELECT n_name nation, year(o_orderdate) o_year, sum(net - ps_supplycost * l_quantity) sum_profit
FROM sales JOIN part ON p_partkey = l_partkey JOIN suppliers ON s_suppkey = l_suppkey
  JOIN partsupp ON ps_partkey = l_partkey AND ps_suppkey = l_suppkey
WHERE p_name LIKE '%green%' GROUP BY ALL ORDER BY 1, 2 DESC;

SELECT c_custkey, c_name, sum(net) revenue, c_acctbal, n_name, c_address, c_phone, c_comment FROM sales JOIN nation ON n_nationkey = c_nationkey
WHERE date_trunc('quarter', o_orderdate) = '1993-10-01' AND l_returnflag = 'R' GROUP BY ALL ORDER BY 3 DESC LIMIT 20;

WITH stock AS (
  SELECT ps_partkey, ps_supplycost * ps_availqty worth FROM partsupp JOIN suppliers ON s_suppkey = ps_suppkey WHERE n_name = 'GERMANY')
SELECT ps_partkey, sum(worth) "value" FROM stock GROUP BY 1 HAVING sum(worth) > (SELECT sum(worth) * 0.0001 FROM stock) ORDER BY 2 DESC, 1;

SELECT l_shipmode, count_if(o_orderpriority < '3') high_line_count, count_if(o_orderpriority >= '3') low_line_count FROM sales
WHERE l_shipmode IN ('MAIL', 'SHIP') AND l_shipdate < l_commitdate AND l_commitdate < l_receiptdate AND year(l_receiptdate) = 1994
GROUP BY ALL ORDER BY 1;

SELECT c_count, count(*) custdist FROM (
  SELECT (SELECT count(*) FROM orders WHERE o_custkey = c_custkey AND o_comment NOT LIKE '%special%requests%') c_count FROM customer)
GROUP BY ALL ORDER BY 2 DESC, 1 DESC;

SELECT 100 * sum(net) FILTER (p_type LIKE 'PROMO%') / sum(net) promo_revenue FROM items JOIN part ON p_partkey = l_partkey
WHERE date_trunc('month', l_shipdate) = '1995-09-01';

SELECT s_suppkey, s_name, s_address, s_phone, sum(net) total_revenue FROM items JOIN supplier ON s_suppkey = l_suppkey
WHERE date_trunc('quarter', l_shipdate) = '1996-01-01' GROUP BY 1, 2, 3, 4 QUALIFY rank() OVER (ORDER BY sum(net) DESC) = 1 ORDER BY 1;

SELECT p_brand, p_type, p_size, count(DISTINCT ps_suppkey) supplier_cnt FROM part JOIN partsupp ON ps_partkey = p_partkey
WHERE p_brand <> 'Brand#45' AND p_type NOT LIKE 'MEDIUM POLISHED%' AND p_size IN (3, 9, 14, 19, 23, 36, 45, 49)
  AND ps_suppkey NOT IN (SELECT s_suppkey FROM supplier WHERE s_comment LIKE '%Customer%Complaints%') GROUP BY ALL ORDER BY 4 DESC, 1, 2, 3;

SELECT sum(l_extendedprice) / 7 avg_yearly FROM lineitem JOIN part ON p_partkey = l_partkey
WHERE p_brand = 'Brand#23' AND p_container = 'MED BAG' AND l_quantity < (SELECT 0.2 * avg(l_quantity) FROM lineitem WHERE l_partkey = p_partkey);

SELECT c_name, c_custkey, o_orderkey, o_orderdate, o_totalprice, sum(l_quantity) quantity FROM sales
GROUP BY ALL HAVING quantity > 300 ORDER BY 5 DESC, 4 LIMIT 100;

SELECT sum(net) revenue FROM items JOIN part ON p_partkey = l_partkey
WHERE l_shipmode IN ('AIR', 'AIR REG') AND l_shipinstruct = 'DELIVER IN PERSON' AND CASE p_brand
  WHEN 'Brand#12' THEN p_container IN ('SM CASE', 'SM BOX', 'SM PACK', 'SM PKG') AND p_size BETWEEN 1 AND 5 AND l_quantity BETWEEN 1 AND 11
  WHEN 'Brand#23' THEN p_container IN ('MED BAG', 'MED BOX', 'MED PACK', 'MED PKG') AND p_size BETWEEN 1 AND 10 AND l_quantity BETWEEN 10 AND 20
  WHEN 'Brand#34' THEN p_container IN ('LG CASE', 'LG BOX', 'LG PACK', 'LG PKG') AND p_size BETWEEN 1 AND 15 AND l_quantity BETWEEN 20 AND 30 END;

SELECT s_name, s_address FROM suppliers WHERE n_name = 'CANADA' AND s_suppkey IN (
  SELECT ps_suppkey FROM partsupp JOIN part ON p_partkey = ps_partkey WHERE p_name LIKE 'forest%' AND 2 * ps_availqty > (
    SELECT sum(l_quantity) FROM lineitem WHERE l_partkey = ps_partkey AND l_suppkey = ps_suppkey AND year(l_shipdate) = 1994)) ORDER BY 1;

SELECT s_name, count(*) numwait FROM sales own JOIN suppliers ON s_suppkey = l_suppkey
WHERE n_name = 'SAUDI ARABIA' AND o_orderstatus = 'F' AND l_receiptdate > l_commitdate
  AND EXISTS (FROM lineitem WHERE l_orderkey = own.l_orderkey AND l_suppkey <> own.l_suppkey)
  AND NOT EXISTS (FROM lineitem WHERE l_orderkey = own.l_orderkey AND l_suppkey <> own.l_suppkey AND l_receiptdate > l_commitdate)
GROUP BY ALL ORDER BY 2 DESC, 1 LIMIT 100;

WITH chosen AS (SELECT *, c_phone[:2] cntrycode FROM customer WHERE cntrycode IN ('13', '17', '18', '23', '29', '30', '31'))
SELECT cntrycode, count(*) numcust, sum(c_acctbal) totacctbal FROM chosen
WHERE c_acctbal > (SELECT avg(c_acctbal) FROM chosen WHERE c_acctbal > 0) AND c_custkey NOT IN (SELECT o_custkey FROM orders)
GROUP BY ALL ORDER BY 1;
