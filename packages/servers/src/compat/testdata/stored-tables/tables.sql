CREATE TABLE customers (id serial PRIMARY KEY, name text NOT NULL, city text) WITH (STORED = true);
CREATE TABLE orders (id bigserial PRIMARY KEY, customer int, cents int, note text) WITH (STORED = true, PARTITIONS = 2);
CREATE TABLE tags (customer int, tag text, PRIMARY KEY (customer, tag)) WITH (STORED = true, STORED_SET = 'small');
CREATE TABLE cities (name text PRIMARY KEY, country text);
CREATE INDEX by_cents ON orders (customer, cents DESC);

INSERT INTO customers (name, city) VALUES ('Ann', 'Oslo'), ('Bo', 'Lund'), ('Cy', 'Oslo');
-- These rows fill the memtables, so that the stores have blocks.
INSERT INTO orders (customer, cents, note)
  SELECT 1 + n % 3, n, repeat('x', 100) FROM generate_series(1, 900) n ORDER BY n;
INSERT INTO tags VALUES (1, 'new'), (1, 'gold'), (2, 'new');
INSERT INTO cities VALUES ('Oslo', 'NO'), ('Lund', 'SE');
ALTER TABLE cities SET (STORED = true);
ALTER TABLE customers RENAME COLUMN city TO town;
SELECT setval(pg_get_serial_sequence('orders', 'id'), 5000);

CREATE VIEW large AS SELECT id, customer, cents FROM orders WHERE cents > 895;
CREATE MATERIALIZED VIEW details AS SELECT o.id, c.name, o.cents FROM large o JOIN customers c ON c.id = o.customer;
CREATE INDEX by_name ON details (name, cents DESC);
CREATE MATERIALIZED VIEW countries AS
  SELECT t.country, count(*) AS n FROM customers c JOIN cities t ON t.name = c.town GROUP BY 1;
CREATE MATERIALIZED VIEW totals AS SELECT customer, count(*) AS n FROM orders GROUP BY customer;
CREATE MATERIALIZED VIEW tagged AS SELECT c.name, t.tag FROM customers c JOIN tags t ON t.customer = c.id;
CREATE MATERIALIZED VIEW heads AS SELECT count(*) AS n FROM customers;

SET samsa.fresh = on;
SELECT count(*) FROM totals, heads;
CREATE OR REPLACE MATERIALIZED VIEW totals AS
  SELECT customer, count(*) AS n, sum(cents) AS spent FROM orders GROUP BY customer;
