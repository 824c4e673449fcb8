CREATE TYPE tier AS ENUM ('basic', 'gold');
CREATE TABLE customers (id serial PRIMARY KEY, name text NOT NULL, tier tier DEFAULT 'basic');
CREATE TABLE orders (id bigserial PRIMARY KEY, customer int, total numeric(10,2), ref uuid, details jsonb);
CREATE STREAM clicks (id int, page text, at timestamptz, WATERMARK FOR at AS at - INTERVAL '5' SECOND)
  WITH (KAFKA_TOPIC = 'clicks', FORMAT = 'JSON', PARTITIONS = 1);

INSERT INTO customers (name) VALUES ('Ann'), ('Bo'), ('Cy');
-- These rows fill the memtables, so that the stores have blocks.
INSERT INTO orders (customer, total, ref, details)
  SELECT 1 + n % 3, n / 100.0, ('00000000-0000-4000-8000-' || lpad((n * 7919 % 1000)::text, 12, '0'))::uuid,
    jsonb_build_object('note', repeat('x', 60))
  FROM generate_series(1, 900) n ORDER BY n;
INSERT INTO clicks VALUES (1, 'home', '2024-05-04 09:00:10Z'), (2, 'home', '2024-05-04 09:01:10Z'),
  (3, 'cart', '2024-05-04 09:01:20Z'), (4, 'home', '2024-05-04 09:01:30Z');

CREATE MATERIALIZED VIEW details AS
  SELECT o.id, c.name, c.tier, o.total, o.ref, o.details FROM orders o JOIN customers c ON c.id = o.customer;
CREATE INDEX by_ref ON details (ref);
CREATE INDEX by_total ON details (name, total DESC);
CREATE MATERIALIZED VIEW totals AS SELECT name, count(*) AS n FROM details GROUP BY name;
CREATE MATERIALIZED VIEW visits AS SELECT page, count(*) AS n FROM clicks GROUP BY page;
CREATE MATERIALIZED VIEW per_minute AS
  SELECT page, window_start, count(*) AS n FROM TUMBLE(clicks, at, INTERVAL '1' MINUTE)
  GROUP BY page, window_start EMIT FINAL;
CREATE MATERIALIZED VIEW past AS SELECT id FROM clicks WHERE at < now() - interval '1 day' AND page = 'cart';

SET samsa.fresh = on;
SELECT count(*) FROM totals;
CREATE OR REPLACE MATERIALIZED VIEW totals AS
  SELECT name, count(*) AS n, sum(total) AS spent, max(total) AS most FROM details GROUP BY name;
