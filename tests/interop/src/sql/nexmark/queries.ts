/** The questions of Nexmark, each as one statement. q12 counts by the clock, which no view does. */
import { sideRows } from "./events.ts";

const watermark = "ts TIMESTAMP, extra VARCHAR, WATERMARK FOR ts AS ts - INTERVAL '4' SECOND";

export const nexmarkSources: string = Object.entries({
  "STREAM person": `id BIGINT, name VARCHAR, city VARCHAR, state VARCHAR, ${watermark}`,
  "STREAM auction": `id BIGINT, item VARCHAR, reserve BIGINT, seller BIGINT, category BIGINT, expires TIMESTAMP, ${watermark}`,
  "STREAM bid": `auction BIGINT, bidder BIGINT, price BIGINT, channel VARCHAR, url VARCHAR, ${watermark}`,
  "TABLE side": "id BIGINT PRIMARY KEY, label VARCHAR",
})
  .map(
    ([name, columns]) =>
      `CREATE ${name} (${columns}) WITH (KAFKA_TOPIC = '${name.split(" ")[1]}', FORMAT = 'JSON', PARTITIONS = 3);`,
  )
  .join("\n");

const validBids = "auction a JOIN bid b ON a.id = b.auction AND b.ts BETWEEN a.ts AND a.expires";
const winners = `(SELECT a.id, seller, category, max(price) AS price FROM ${validBids} GROUP BY 1, 2, 3) w`;
const tens = (source: string): string => `TUMBLE(${source}, ts, INTERVAL '10' SECOND)`;
const bands = {
  any: "TRUE",
  low: "price < 10000",
  mid: "price >= 10000 AND price < 1000000",
  high: "price >= 1000000",
};
const counts = (...values: readonly string[]): string =>
  Object.entries(bands)
    .flatMap(([band, condition]) =>
      values.map((value, index) => `count(${value}) FILTER (WHERE ${condition}) AS ${band}_${index}`),
    )
    .join(", ");
const distinctCounts = counts("*", "DISTINCT bidder", "DISTINCT auction");
const day = "to_char(ts, 'YYYY-MM-DD') AS dt";

export const nexmarkQueries: Readonly<Record<string, string>> = {
  q0: "SELECT auction, bidder, price, ts, extra FROM bid",
  q1: "SELECT auction, bidder, 0.908 * price AS euros, ts, extra FROM bid",
  q2: "SELECT auction, price FROM bid WHERE auction % 123 = 0",
  q3: "SELECT name, city, state, a.id FROM auction a JOIN person p ON seller = p.id WHERE category = 10 AND state IN ('OR', 'ID', 'CA')",
  q4: `SELECT category, avg(price) AS mean FROM ${winners} GROUP BY category`,
  q5: `SELECT auction, window_end, n FROM (SELECT auction, window_end, count(*) AS n, rank() OVER (PARTITION BY window_end ORDER BY count(*) DESC) AS place
    FROM HOP(bid, ts, INTERVAL '2' SECOND, INTERVAL '10' SECOND) GROUP BY 1, 2) hot WHERE place = 1`,
  q6: `SELECT seller, id, avg(price) OVER (PARTITION BY seller ORDER BY id ROWS BETWEEN 9 PRECEDING AND CURRENT ROW) AS mean FROM ${winners}`,
  q7: `SELECT auction, price, bidder, ts, extra FROM (SELECT *, rank() OVER (PARTITION BY window_end ORDER BY price DESC) AS place FROM ${tens("bid")}) b WHERE place = 1`,
  q8: `SELECT id, name, window_start FROM ${tens("person")} p JOIN (SELECT DISTINCT seller AS id, window_start FROM ${tens("auction")}) a USING (id, window_start)`,
  q9: `SELECT DISTINCT ON (a.id) a.id, item, seller, a.extra, bidder, price, b.ts FROM ${validBids} ORDER BY a.id, price DESC, b.ts`,
  q10: `SELECT auction, bidder, price, ts, extra, ${day}, to_char(ts, 'HH24:MI') AS hm FROM bid`,
  q11: "SELECT bidder, count(*) AS n, window_start, window_end FROM SESSION(bid PARTITION BY bidder, ts, INTERVAL '10' SECOND) GROUP BY 1, 3, 4",
  q13: `SELECT auction, bidder, price, ts, label FROM bid JOIN side ON auction % ${sideRows} = id`,
  q14: `SELECT auction, bidder, 0.908 * price AS euros, CASE WHEN extract(hour FROM ts) BETWEEN 8 AND 18 THEN 'day' ELSE 'night' END AS part, ts, extra,
    length(extra) - length(replace(extra, 'c', '')) AS cs FROM bid WHERE 0.908 * price > 1000000 AND 0.908 * price < 50000000`,
  q15: `SELECT ${day}, ${distinctCounts} FROM bid GROUP BY 1`,
  q16: `SELECT channel, ${day}, max(ts) AS newest, ${distinctCounts} FROM bid GROUP BY 1, 2`,
  q17: `SELECT auction, ${day}, ${counts("*")}, min(price) AS lowest, max(price) AS highest, avg(price) AS mean, sum(price) AS total FROM bid GROUP BY 1, 2`,
  q18: "SELECT DISTINCT ON (bidder, auction) auction, bidder, price, channel, url, ts, extra FROM bid ORDER BY bidder, auction, ts DESC",
  q19: "SELECT * FROM (SELECT *, row_number() OVER (PARTITION BY auction ORDER BY price DESC, ts) AS place FROM bid) b WHERE place <= 10",
  q20: "SELECT b.*, item, reserve, expires, seller, a.extra AS auction_extra FROM bid b JOIN auction a ON b.auction = a.id WHERE category = 10",
  q21: `SELECT * FROM (SELECT auction, bidder, price, channel, CASE lower(channel) WHEN 'apple' THEN '0' WHEN 'google' THEN '1' WHEN 'facebook' THEN '2'
    WHEN 'baidu' THEN '3' ELSE substring(url FROM '[&?]channel_id=([^&]*)') END AS channel_id FROM bid) b WHERE channel_id <> ''`,
  q22: "SELECT auction, bidder, price, channel, split_part(url, '/', 4) AS dir1, split_part(url, '/', 5) AS dir2, split_part(url, '/', 6) AS dir3 FROM bid",
};

export function toDuckDb(query: string): string {
  const windows = (
    source: string,
    slide: number,
  ): string => `(SELECT s.*, time_bucket(INTERVAL ${slide} SECOND, ts) - to_seconds(back) AS window_start,
    window_start + INTERVAL 10 SECOND AS window_end FROM ${source} s, range(0, 10, ${slide}) steps (back))`;
  const sessions = `(SELECT bidder, min(ts) OVER w AS window_start, max(ts) OVER w + INTERVAL 10 SECOND AS window_end
    FROM (SELECT *, count(*) FILTER (gap > INTERVAL 10 SECOND) OVER (PARTITION BY bidder ORDER BY ts) AS visit
      FROM (SELECT *, ts - lag(ts) OVER (PARTITION BY bidder ORDER BY ts) AS gap FROM bid)) WINDOW w AS (PARTITION BY bidder, visit))`;
  return query
    .replace(/(TUMBLE|HOP)\((\w+).*?\)/g, (_, kind: string, source: string) => windows(source, kind === "HOP" ? 2 : 10))
    .replace(/SESSION\(.*?\)/, sessions)
    .replace("to_char(ts, 'YYYY-MM-DD')", "strftime(ts, '%Y-%m-%d')")
    .replace("to_char(ts, 'HH24:MI')", "strftime(ts, '%H:%M')")
    .replace(/substring\(url FROM ('.*?')\)/, "regexp_extract(url, $1, 1)");
}
