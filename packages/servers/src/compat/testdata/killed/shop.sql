CREATE INDEX by_customer ON orders (customer);
CREATE MATERIALIZED VIEW spent AS SELECT count(*) AS orders, sum(total) AS cents FROM orders;

CREATE TABLE customers (id int PRIMARY KEY, mail text NOT NULL UNIQUE);
CREATE TABLE invoices (id int PRIMARY KEY, customer int REFERENCES customers ON DELETE CASCADE, cents int CHECK (cents > 0));
INSERT INTO customers VALUES (1, 'ann@shop'), (2, 'bo@shop');
INSERT INTO invoices VALUES (1, 1, 100), (2, 2, 200);

CREATE STREAM clicks (page text, ts timestamp, WATERMARK FOR ts AS ts - INTERVAL '5' SECOND);
CREATE MATERIALIZED VIEW per_minute AS
  SELECT page, window_start, count(*) AS clicks FROM TUMBLE(clicks, ts, INTERVAL '1' MINUTE) GROUP BY page, window_start;
INSERT INTO clicks VALUES ('home', '2026-05-04T09:00:10'), ('home', '2026-05-04T09:01:10'), ('home', '2026-05-04T09:01:20');
