SELECT DISTINCT * FROM (SELECT *, quantity * price * (1 - coalesce(discount, 0)) AS total FROM orders);
SELECT * EXCLUDE (n) FROM (SELECT *, row_number() OVER (PARTITION BY customer_id ORDER BY ordered_at DESC) AS n FROM (SELECT *, quantity * price * (1 - coalesce(discount, 0)) AS total FROM orders)) WHERE n = 1;
/* folders: country */ SELECT * FROM (SELECT *, quantity * price * (1 - coalesce(discount, 0)) AS total FROM orders);
/* format: jsonl */ SELECT customer_id, array_agg(struct_pack(sku, quantity, total)) AS bought FROM (SELECT *, quantity * price * (1 - coalesce(discount, 0)) AS total FROM orders) GROUP BY customer_id;
SELECT * FROM (SELECT *, quantity * price * (1 - coalesce(discount, 0)) AS total FROM logged);
SELECT *, sum(total) OVER (PARTITION BY customer_id ORDER BY ordered_at ROWS UNBOUNDED PRECEDING) AS spent,
  lag(price) OVER (PARTITION BY customer_id ORDER BY ordered_at) AS previous FROM (SELECT *, quantity * price * (1 - coalesce(discount, 0)) AS total FROM orders);
SELECT * FROM (SELECT *, quantity * price * (1 - coalesce(discount, 0)) AS total FROM orders) ORDER BY ordered_at;
SELECT * FROM (SELECT *, quantity * price * (1 - coalesce(discount, 0)) AS total FROM orders) JOIN customers USING (customer_id);
SELECT * FROM (SELECT *, quantity * price * (1 - coalesce(discount, 0)) AS total FROM nested) ORDER BY ordered_at;
/* format: jsonl */ SELECT * FROM (SELECT *, quantity * price * (1 - coalesce(discount, 0)) AS total FROM orders);
SELECT * FROM (SELECT *, quantity * price * (1 - coalesce(discount, 0)) AS total FROM exported);
SELECT * FROM (SELECT *, quantity * price * (1 - coalesce(discount, 0)) AS total FROM wide) ORDER BY ordered_at;
