SELECT * FROM wide WHERE number0 < 100000;
SELECT orders.customer_id, sum(payments.amount) AS total FROM orders JOIN payments USING (order_id) GROUP BY orders.customer_id;
SELECT order_id, repeat(customer_id, 16) AS long_id FROM notes WHERE order_id < 1000;
