"""Writes the orders of a shop in several forms: etl_tables.py ROWS SEED FOLDER [csv|parquet]

An order has 21 fields, of which 11 are texts. One row in 20 repeats another, and a customer has five orders on average.
With a format, it streams only the orders and their payments into that format, and writes their sizes as CSV to FOLDER/meta/csv-bytes.json.
"""
import json
import os
import sys

import duckdb

rows, seed, folder = int(sys.argv[1]), int(sys.argv[2]), sys.argv[3]
only_format = sys.argv[4] if len(sys.argv) > 4 else None
db = duckdb.connect(config={"autoinstall_known_extensions": False, "temp_directory": f"{folder}/spill"})
db.execute(f"""
    SET enable_progress_bar = false; SET TimeZone = 'UTC';
    CREATE MACRO draw(i, salt, below) AS (hash(hash(i, {seed}) // 2 + salt) % below::UBIGINT)::INTEGER;
    CREATE MACRO pick(i, salt, items) AS items[1 + draw(i, salt, len(items))];
    CREATE MACRO mostly(i, salt, percent, value) AS CASE WHEN draw(i, salt, 100) < percent THEN value END;
""")
words = "the parcel was left at door please call before delivery gift wrap arrived late and box damaged, thanks great fast size too small returned café".split()
db.execute(f"""
    CREATE {"VIEW" if only_format else "TABLE"} orders AS
    SELECT i::BIGINT AS order_id, draw(i, 1, {rows // 5}) AS customer_id,
        TIMESTAMPTZ '2026-01-01' + to_milliseconds(i * 7919 % {rows} * (31536000000 // {rows}) + draw(i, 2, 1000)) AS ordered_at,
        mostly(i, 3, 80, ordered_at + to_seconds(draw(i, 4, 500000))) AS shipped_at,
        pick(i, 5, ['paid', 'paid', 'shipped', 'delivered', 'returned', 'cancelled']) AS status,
        pick(i, 6, string_split('US US US GB DE DE FR ES IT NL PL SE BR MX CA JP IN AU CH AT BE DK', ' ')) AS country,
        pick(i, 7, ['Springfield', 'München', 'São Paulo', 'Lyon', 'Leeds', 'Austin', 'Osaka', 'Porto']) || ' ' || draw(i, 8, 200) AS city,
        pick(i, 9, ['web', 'app', 'store', 'phone']) AS channel,
        'SKU-' || draw(i, 10, 50000) AS sku,
        'customer' || customer_id || '@example.com' AS email,
        md5(i || '-{seed}')::UUID::VARCHAR AS session,
        'https://shop.example.com/products/' || sku || '?ref=' || md5(session)[:12] AS url,
        'Mozilla/5.0 (' || pick(i, 11, ['Windows NT 10.0; Win64; x64', 'X11; Linux x86_64', 'iPhone']) || ') Chrome/' || (100 + draw(i, 12, 40)) AS agent,
        mostly(i, 13, 15, 'SAVE' || draw(i, 14, 50)) AS coupon,
        mostly(i, 15, 40, array_to_string(list_transform(range(CASE WHEN draw(i, 16, 200) = 0 THEN 250 ELSE 3 + draw(i, 17, 30) END), lambda n: pick(i, 100 + n::INTEGER, {words})), ' ')) AS note,
        1 + draw(i, 18, 9) AS quantity, draw(i, 19, 50000) / 100 AS price, mostly(i, 20, 30, draw(i, 21, 50) / 100) AS discount,
        draw(i, 22, 30000) / 1000 AS weight, mostly(i, 23, 50, 1 + draw(i, 24, 5)) AS rating, draw(i, 25, 10) = 0 AS is_gift
    FROM (SELECT CASE WHEN draw(n, 0, 20) = 0 THEN draw(n, 26, {rows}) ELSE n END AS i FROM range({rows}) t(n))
""")
iso = "TIMESTAMPFORMAT '%Y-%m-%dT%H:%M:%S.%gZ'"
in_utc = "(SELECT * REPLACE (ordered_at::TIMESTAMP AS ordered_at, shipped_at::TIMESTAMP AS shipped_at) FROM orders)"
if only_format:
    # Each id has one payment, in another order than the orders.
    payments = f"""(
        SELECT i::BIGINT AS order_id, TIMESTAMP '2026-01-01' + to_seconds(draw(i, 40, 31536000)) AS paid_at,
            pick(i, 41, ['card', 'card', 'transfer', 'wallet', 'invoice']) AS method, md5('payment' || i) AS reference,
            'Customer ' || md5(i::VARCHAR)[:10] || ', ' || draw(i, 42, 900) || ' Market Street' AS payer, draw(i, 43, 300000) / 100 AS amount
        FROM (SELECT {rows} - 1 - n AS i FROM range({rows}) t(n))
    )"""
    sizes = {}
    for name, source in {"orders": in_utc, "payments": payments}.items():
        csv = f"{folder}/{name}.csv"
        db.execute(f"COPY {source} TO '{csv}' ({iso})")
        sizes[name] = os.path.getsize(csv)
        if only_format == "parquet":
            db.execute(f"COPY {source} TO '{folder}/{name}.parquet'")
            os.remove(csv)
    os.makedirs(f"{folder}/meta", exist_ok=True)
    with open(f"{folder}/meta/csv-bytes.json", "w") as file:
        json.dump(sizes, file)
    sys.exit()
copies = ", ".join(f"{name} AS {name}_{n}" for n in range(4) for name in db.table("orders").columns[1:])
db.execute(f"""
    COPY orders TO '{folder}/orders.parquet';
    COPY {in_utc} TO '{folder}/exported.csv' ({iso});
    COPY {in_utc} TO '{folder}/logged.jsonl' (FORMAT json, {iso});
    COPY (SELECT * EXCLUDE (country, city, status, channel), {{country: country, city: city}} AS address, [status, channel] AS tags FROM orders) TO '{folder}/nested.parquet';
    COPY (SELECT *, {copies} FROM orders LIMIT {rows // 5}) TO '{folder}/wide.parquet';
    COPY (
        SELECT i::INTEGER AS customer_id, 'Customer ' || md5(i::VARCHAR)[:10] AS name, pick(i, 30, ['new', 'regular', 'business']) AS segment,
            TIMESTAMPTZ '2020-01-01' + to_seconds(draw(i, 31, 150000000)) AS joined_at
        FROM range({rows // 5}) t(i)
    ) TO '{folder}/customers.parquet';
""")
