SELECT * FROM (SELECT *, quantity * price * (1 - coalesce(discount, 0)) AS total FROM orders) ORDER BY ordered_at;
SELECT DISTINCT * FROM (SELECT *, quantity * price * (1 - coalesce(discount, 0)) AS total FROM orders);
SELECT *, greatest(0, total - amount) AS owed FROM (SELECT *, quantity * price * (1 - coalesce(discount, 0)) AS total FROM orders) JOIN payments USING (order_id);
SELECT email, channel, count(*) AS placed, sum(total) AS spent, sum(CASE WHEN is_gift THEN quantity ELSE 0 END) AS gifts, max(ordered_at) AS latest
  FROM (SELECT *, quantity * price * (1 - coalesce(discount, 0)) AS total FROM orders) GROUP BY email, channel;
SELECT *, sum(total) OVER (PARTITION BY customer_id ORDER BY ordered_at, order_id ROWS UNBOUNDED PRECEDING) AS spent,
  lag(price) OVER (PARTITION BY customer_id ORDER BY ordered_at, order_id) AS previous FROM (SELECT *, quantity * price * (1 - coalesce(discount, 0)) AS total FROM orders);
/* folders: country */ SELECT * FROM (SELECT *, quantity * price * (1 - coalesce(discount, 0)) AS total FROM orders);
