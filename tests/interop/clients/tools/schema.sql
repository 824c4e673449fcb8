CREATE TYPE mood AS ENUM ('sad', 'ok');
CREATE TABLE customers (
  name varchar(20) PRIMARY KEY, mood mood, active boolean NOT NULL DEFAULT true, born date, tags text[], profile jsonb
);
INSERT INTO customers VALUES
  ('anna', 'ok', true, '1990-03-17', '{a,b}', '{"address": {"city": "Oslo", "zip": 150}, "pets": ["cat", "dog"], "age": 36}'),
  ('ben', 'sad', false, NULL, '{}', '{"address": {"city": "Bergen"}, "pets": [], "age": null}'),
  ('cleo', NULL, true, '2001-12-31', NULL, NULL);
CREATE TABLE orders (id integer PRIMARY KEY, customer varchar(20) NOT NULL, total numeric(10,2), placed timestamptz);
INSERT INTO orders VALUES
  (1, 'anna', 10.50, '2026-01-01 08:00Z'), (2, 'anna', 20, '2026-01-02 23:30Z'), (3, 'ben', 5.25, '2026-01-03 00:00Z');
CREATE MATERIALIZED VIEW totals AS SELECT customer, count(*) AS orders, sum(total) AS spent FROM orders GROUP BY customer;
CREATE INDEX by_spent ON totals (spent DESC);
SELECT * FROM totals;
