/** Valid statements of every kind, for fuzzing. */

/** The streams and tables that the others use. */
export const createSourceStatements = `
CREATE TYPE place AS STRUCT<city VARCHAR, floor INT>;
CREATE STREAM orders (id BIGINT KEY, customer VARCHAR, cents BIGINT, price DECIMAL(10, 2), rate DOUBLE, day DATE,
  paid BOOLEAN, tags ARRAY<VARCHAR>, prices MAP<VARCHAR, INT>, address place, \`__proto__\` INT, raw BYTES)
  WITH (KAFKA_TOPIC='orders', FORMAT='JSON');
CREATE STREAM payments (id BIGINT KEY, cents BIGINT, at TIMESTAMP) WITH (KAFKA_TOPIC='payments', FORMAT='JSON');
CREATE TABLE customers (name VARCHAR PRIMARY KEY, city VARCHAR, born INT) WITH (KAFKA_TOPIC='customers', FORMAT='JSON');
CREATE TABLE cities (name VARCHAR PRIMARY KEY, country VARCHAR) WITH (KAFKA_TOPIC='cities', FORMAT='JSON');
CREATE TABLE counts AS SELECT country, COUNT(*) FROM cities GROUP BY country;
`;

export const validStatements: readonly string[] = [
  "CREATE STREAM s (id INT KEY, `b c` DECIMAL(4, 2), h ARRAY<STRUCT<key VARCHAR, value BYTES>> HEADERS) WITH (KAFKA_TOPIC='t', VALUE_FORMAT='JSON', PARTITIONS=3);",
  "CREATE OR REPLACE TABLE t (id VARCHAR PRIMARY KEY, at BIGINT) WITH (KAFKA_TOPIC='t', FORMAT='DELIMITED', TIMESTAMP='at', VALUE_DELIMITER='|');",
  "CREATE SOURCE TABLE IF NOT EXISTS t (id INT PRIMARY KEY, v MAP<VARCHAR, ARRAY<INT>>) WITH (KAFKA_TOPIC='t', KEY_FORMAT='KAFKA', VALUE_FORMAT='JSON');",
  "CREATE STREAM big WITH (VALUE_FORMAT='DELIMITED', TIMESTAMP='t', TIMESTAMP_FORMAT='yyyy-MM-dd''T''HH:mm') AS SELECT id, cents * 2 + 1 AS twice, '2020-01-01T00:00' AS t FROM orders WHERE cents > 100 AND paid OR customer LIKE 'a%' EMIT CHANGES;",
  "CREATE STREAM by_customer AS SELECT * FROM orders PARTITION BY customer EMIT CHANGES;",
  "CREATE TABLE sums AS SELECT customer, COUNT(*) AS n, SUM(cents) AS total, MAX(price), AVG(rate), COLLECT_LIST(day), LATEST_BY_OFFSET(address->city) FROM orders GROUP BY customer HAVING COUNT(*) > 1 EMIT CHANGES;",
  "CREATE TABLE per_hour AS SELECT customer, paid, TOPK(cents, 3), WINDOWSTART AS start FROM orders WINDOW TUMBLING (SIZE 1 HOUR, RETENTION 2 DAYS, GRACE PERIOD 5 MINUTES) GROUP BY customer, paid EMIT FINAL;",
  "CREATE TABLE hops AS SELECT id, COUNT_DISTINCT(customer) FROM orders WINDOW HOPPING (SIZE 30 SECONDS, ADVANCE BY 10 SECONDS) WHERE rate <> 0 GROUP BY id;",
  "CREATE TABLE visits AS SELECT customer, HISTOGRAM(customer) FROM orders WINDOW SESSION (60 SECONDS) GROUP BY customer EMIT CHANGES;",
  "CREATE STREAM paid AS SELECT o.id AS id, o.cents, p.at FROM orders o LEFT JOIN payments p WITHIN (1 HOUR, 2 HOURS) GRACE PERIOD 1 DAY ON o.id = p.id EMIT CHANGES;",
  "CREATE STREAM rich AS SELECT o.customer, c.city, AS_VALUE(o.customer) AS name FROM orders AS o INNER JOIN customers c ON o.customer = c.name;",
  "CREATE TABLE live AS SELECT c.name, t.country, born FROM customers c JOIN cities t ON c.city = t.name EMIT CHANGES;",
  "CREATE TABLE either AS SELECT ROWKEY, c.born, t.country FROM customers c FULL OUTER JOIN cities t ON c.name = t.name;",
  "INSERT INTO payments SELECT id, cents, FROM_UNIXTIME(ROWTIME) AS at FROM orders EMIT CHANGES;",
  "INSERT INTO orders (id, customer, price, day, tags, prices, address) VALUES (9007199254740993, 'it''s', 1.10, '2024-02-29', ARRAY['a', NULL], MAP('x' := 1), STRUCT(city := 'Oslo', floor := 2));",
  "SELECT customer, EXPLODE(tags) AS tag, prices['x'], address->city, tags[-1] FROM orders EMIT CHANGES LIMIT 5;",
  "SELECT *, ROWTIME, ROWOFFSET FROM customers WHERE name IN ('a', 'b') AND born BETWEEN 1900 AND 2000 ORDER BY born DESC, 1 LIMIT 10;",
  "SELECT city, COUNT(*) AS n FROM customers c JOIN cities t ON c.city = t.name GROUP BY city HAVING SUM(born) IS NOT NULL ORDER BY n;",
  "SELECT CASE WHEN cents > 5 THEN 'many' WHEN cents IS NULL THEN NULL ELSE CAST(cents AS VARCHAR) END, CASE customer WHEN 'a' THEN 1 END FROM orders EMIT CHANGES;",
  "SELECT REDUCE(tags, 0, (s, x) => s + LEN(x)), TRANSFORM(prices, (k, v) => UCASE(k), (k, v) => v + 1), FILTER(tags, x => x <> 'a') FROM orders EMIT CHANGES;",
  "SELECT CAST(price AS DECIMAL(20, 4)) / 3, price % 2, -cents, ROUND(rate, 2), price IS DISTINCT FROM 1.5, CONCAT(customer, 'x') || '!' FROM orders EMIT CHANGES;",
  "SELECT FORMAT_DATE(day, 'yyyy-MM-dd'), PARSE_TIMESTAMP('2020', 'yyyy'), DATEADD(DAYS, 3, day), REGEXP_EXTRACT('(a+)b', customer, 1), SPLIT(customer, ','), `__proto__`, TO_BYTES(customer, 'utf8') = raw FROM orders EMIT CHANGES;",
  "ALTER STREAM orders ADD COLUMN more INT, ADD COLUMN `else` ARRAY<BOOLEAN>;",
  "DROP STREAM IF EXISTS payments DELETE TOPIC;",
  "CREATE TYPE IF NOT EXISTS point AS STRUCT<x DOUBLE, y DOUBLE, `inner` place>; DROP TYPE place;",
  "SHOW STREAMS EXTENDED; LIST QUERIES; SHOW ALL TOPICS; DESCRIBE orders EXTENDED; DESCRIBE FUNCTION SUM; EXPLAIN SELECT * FROM orders EMIT CHANGES;",
  "SET 'auto.offset.reset' = 'earliest'; UNSET 'auto.offset.reset'; DEFINE a = 'b'; UNDEFINE a;",
  "PRINT 'orders' FROM BEGINNING INTERVAL 2 LIMIT 3;",
  "PAUSE ALL; RESUME CTAS_COUNTS_5; TERMINATE ALL;",
  "ASSERT TOPIC orders WITH (PARTITIONS=1) TIMEOUT 5 SECONDS; ASSERT NOT EXISTS SCHEMA SUBJECT 'x';",
];
