CREATE TABLE samples (
  id integer PRIMARY KEY, flag boolean, small smallint, big bigint, single real, wide double precision,
  price numeric(12,2), amount numeric, label text, short varchar(8), code char(3), data bytea, day date, clock time,
  stamp timestamp, instant timestamptz, span interval, token uuid, document jsonb, numbers integer[], words text[]
);
INSERT INTO samples VALUES
  (1, true, -32768, 9007199254740993, 0.1, 1e100, 1234567.80, 0.00001234, 'Grüße 🪲 "x"', 'abc', 'a', '\x00ff',
   '2026-03-17', '08:06:05.123456', '2026-03-17 08:06:05.123456', '2026-03-17 08:06:05.123+02', '1 mon 2 days 03:04:05.6',
   '123e4567-e89b-12d3-a456-426614174000', '{"a": [1, null], "b": "ü"}', '{1,NULL,3}', '{"a b","c,d","","e\"f"}'),
  (2, false, 0, -1, -1.5, 0, 0, -100000000, '', '', 'xyz', '\x',
   '1969-12-31', '00:00:00', '1969-12-31 23:59:59.5', '1999-12-31 23:59:59+00', '-01:00:00',
   '00000000-0000-0000-0000-000000000000', '{}', '{}', '{}');
INSERT INTO samples (id) VALUES (3);
CREATE TABLE orders (id integer PRIMARY KEY, customer text NOT NULL, total numeric(10,2), placed timestamptz);
INSERT INTO orders VALUES (1, 'anna', 10.50, '2026-01-01'), (2, 'anna', 20, '2026-01-02'), (3, 'ben', 5.25, '2026-01-03');
CREATE MATERIALIZED VIEW totals AS SELECT customer, count(*) AS orders, sum(total) AS spent FROM orders GROUP BY customer;
CREATE TABLE notes (id integer PRIMARY KEY, body text NOT NULL);
SELECT * FROM totals;
