/** Pull queries in ksqlDB's dialect warn where standard SQL has another result. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { executeStatements, openTestService } from "./open-test-service.ts";
import { queryRowsAsJson } from "./schema-records.ts";

const different = [
  "city FROM s WHERE coupon NOT IN ('A')",
  "city FROM s WHERE coupon NOT LIKE 'A%'",
  "city FROM s WHERE n NOT BETWEEN 1 AND 5",
  "city FROM s WHERE n + 1 > 5 OR city = 'Lund'",
  "n > 1 FROM s",
  "COALESCE(n * 2, 0) FROM s",
  "LOG(n) FROM s",
  "CAST(n / 2.0 AS INT) FROM s",
  "SUM(CASE WHEN NOT n = 1 THEN 1 ELSE 0 END) FROM s",
  "city, AVG(n) FROM s GROUP BY city",
  "SUM(n) FROM s WHERE city = 'Rome'",
  "STDDEV_SAMP(n) FROM s",
  "coupon, COUNT(*) FROM s GROUP BY coupon",
];

const same = [
  "city FROM s WHERE city NOT IN ('A')",
  "city FROM s WHERE coupon NOT IN ('A') AND coupon IS NOT NULL",
  "city FROM s WHERE coupon NOT IN ('A') OR coupon IS NULL",
  "city FROM s WHERE coupon <> 'A' AND coupon LIKE '%'",
  "n + 1, n / 3.0, n * 1e-1, coupon || 'x', city + 'x', RANDOM(), CASE WHEN n > 1 THEN 1 ELSE 0 END FROM s",
  "SUM(n), AVG(n) FROM s",
  "city, COALESCE(SUM(n), 0), MAX(n) FROM s GROUP BY city",
  "city, SUM(n) FROM s GROUP BY city HAVING SUM(n) > 1",
];

test("a pull query names the dialect postgresql once if a result differs there, and a persistent query never", async (context) => {
  const service = openTestService();
  context.after(() => service.close());
  await executeStatements(
    service,
    `CREATE STREAM s (city VARCHAR, coupon VARCHAR, n INT) WITH (KAFKA_TOPIC='s', VALUE_FORMAT='JSON');
    CREATE TABLE t AS SELECT city, SUM(n) FROM s WHERE coupon NOT IN ('A') GROUP BY city;
    INSERT INTO s VALUES ('Oslo', 'B', 7); INSERT INTO s VALUES ('Oslo', 'A', 3); INSERT INTO s (city) VALUES ('Lund');`,
  );
  assert.equal(service.problems.length, 0);
  for (const query of [...different, ...same]) {
    await queryRowsAsJson(service, `SELECT ${query};`);
    const hints = service.problems
      .splice(0)
      .filter(({ reason }) => reason.endsWith("SET 'samsa.sql.dialect' = 'postgresql';"));
    assert.equal(hints.length, Number(different.includes(query)), query);
  }
});
