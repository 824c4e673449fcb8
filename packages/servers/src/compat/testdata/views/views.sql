CREATE TABLE customers (id INT PRIMARY KEY, name VARCHAR, city VARCHAR)
  WITH (KAFKA_TOPIC = 'customers', FORMAT = 'JSON', PARTITIONS = 1, CLEANUP_POLICY = 'delete');
CREATE TABLE orders (id INT PRIMARY KEY, customer INT, cents INT, item VARCHAR)
  WITH (KAFKA_TOPIC = 'orders', FORMAT = 'JSON', PARTITIONS = 2, CLEANUP_POLICY = 'delete');
CREATE STREAM clicks (id INT, page VARCHAR, ts TIMESTAMP, WATERMARK FOR ts AS ts - INTERVAL '5' SECOND)
  WITH (KAFKA_TOPIC = 'clicks', FORMAT = 'JSON', PARTITIONS = 1);

INSERT INTO customers VALUES (1, 'Ann', 'Oslo');
INSERT INTO customers VALUES (2, 'Bo', 'Lund');
INSERT INTO customers VALUES (3, 'Cy', 'Oslo');
INSERT INTO orders VALUES (1, 1, 500, 'pen');
INSERT INTO orders VALUES (2, 1, 300, 'ink');
INSERT INTO orders VALUES (3, 2, 700, 'pad');
INSERT INTO orders VALUES (4, 1, 100, 'pen');
INSERT INTO clicks VALUES (1, 'home', '2024-05-04T09:00:10');
INSERT INTO clicks VALUES (2, 'home', '2024-05-04T09:01:10');
INSERT INTO clicks VALUES (3, 'cart', '2024-05-04T09:01:20');
INSERT INTO clicks VALUES (4, 'home', '2024-05-04T09:01:30');

CREATE MATERIALIZED VIEW totals AS
  SELECT customer, count(*) AS n, sum(cents) AS cents, max(cents) AS most, count(DISTINCT item) AS kinds,
    avg(cents)::int AS mean, string_agg(item, '+' ORDER BY id) AS items
  FROM orders GROUP BY customer;
CREATE MATERIALIZED VIEW joined AS
  SELECT c.name, c.city, o.item, o.cents FROM customers c FULL JOIN orders o ON o.customer = c.id;
CREATE MATERIALIZED VIEW inactive AS
  SELECT name FROM customers c WHERE NOT EXISTS (SELECT 1 FROM orders o WHERE o.customer = c.id);
CREATE MATERIALIZED VIEW others WITH (PARTITIONS = 1) AS SELECT id FROM orders EXCEPT SELECT id FROM customers;
CREATE MATERIALIZED VIEW balances WITH (PARTITIONS = 1) AS
  SELECT id, sum(cents) OVER (PARTITION BY customer ORDER BY id) AS balance,
    lag(item) OVER (PARTITION BY customer ORDER BY id) AS previous
  FROM orders;
CREATE MATERIALIZED VIEW largest WITH (PARTITIONS = 1) AS SELECT id, cents FROM orders ORDER BY cents DESC LIMIT 2;
CREATE MATERIALIZED VIEW first_clicks AS
  SELECT page, id FROM (SELECT page, id, row_number() OVER (PARTITION BY page ORDER BY id) AS place FROM clicks) c
  WHERE place <= 2;
CREATE MATERIALIZED VIEW per_minute AS
  SELECT page, window_start, count(*) AS n FROM TUMBLE(clicks, ts, INTERVAL '1' MINUTE)
  GROUP BY page, window_start EMIT FINAL;
CREATE MATERIALIZED VIEW hopping AS
  SELECT window_start, count(*) AS n FROM HOP(clicks, ts, INTERVAL '1' MINUTE, INTERVAL '2' MINUTE) GROUP BY window_start;
CREATE MATERIALIZED VIEW visits AS
  SELECT page, window_start, count(*) AS n FROM SESSION(clicks PARTITION BY page, ts, INTERVAL '30' SECOND)
  GROUP BY page, window_start, window_end;
CREATE MATERIALIZED VIEW followed AS
  SELECT a.id, b.id AS next FROM clicks a LEFT JOIN clicks b
    ON b.page = a.page AND b.ts BETWEEN a.ts + INTERVAL '1' SECOND AND a.ts + INTERVAL '25' SECOND EMIT FINAL;

SET 'auto.offset.reset' = 'earliest';
SET 'samsa.watermarks' = 'true';
CREATE STREAM timed (page VARCHAR, ts TIMESTAMP) WITH (KAFKA_TOPIC = 'clicks', FORMAT = 'JSON', TIMESTAMP = 'ts');
CREATE TABLE counted AS
  SELECT page, COUNT(*) AS n, AS_VALUE(page) AS name FROM timed WINDOW TUMBLING (SIZE 1 MINUTE, GRACE PERIOD 5 SECONDS) GROUP BY page EMIT FINAL;
