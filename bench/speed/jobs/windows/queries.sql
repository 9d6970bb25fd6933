SELECT *, sum(amount) OVER (w ROWS UNBOUNDED PRECEDING) AS total, lag(amount) OVER w AS previous FROM trades
WINDOW w AS (PARTITION BY symbol_id ORDER BY tick_id);
SELECT trades.*, price FROM trades ASOF LEFT JOIN quotes USING (symbol_id, tick_id);
