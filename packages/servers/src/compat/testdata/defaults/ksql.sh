# A part of record.sh: persistent queries in ksqlDB's dialect.
# Before 0.13 that is the default, and the option does not exist.
dialect=$("${command[@]}" sql --help | grep -q -- --dialect && echo --dialect=ksqldb || true)
statements() { "${command[@]}" sql "$sql" $dialect -e "$1"; }
statements "SET 'auto.offset.reset' = 'earliest';
  CREATE STREAM clicks (page VARCHAR KEY, id INT, ts BIGINT)
    WITH (KAFKA_TOPIC = 'clicks', PARTITIONS = 1, VALUE_FORMAT = 'JSON', TIMESTAMP = 'ts');
  CREATE TABLE pages (page VARCHAR PRIMARY KEY, title VARCHAR, ts BIGINT)
    WITH (KAFKA_TOPIC = 'pages', PARTITIONS = 1, VALUE_FORMAT = 'JSON', TIMESTAMP = 'ts');
  INSERT INTO pages VALUES ('home', 'Welcome', $START_MS);
  INSERT INTO pages VALUES ('cart', 'Basket', $START_MS);
  INSERT INTO clicks VALUES ('home', 1, $((START_MS + 10000)));
  INSERT INTO clicks VALUES ('cart', 2, $((START_MS + 20000)));
  INSERT INTO clicks VALUES ('home', 3, $((START_MS + 70000)));
  CREATE TABLE visits AS SELECT page, COUNT(*) AS n, COLLECT_LIST(id) AS ids FROM clicks GROUP BY page;
  CREATE TABLE per_minute AS SELECT page, SUM(id) AS total FROM clicks WINDOW TUMBLING (SIZE 1 MINUTE) GROUP BY page;
  CREATE STREAM titled AS SELECT c.page, c.id, p.title FROM clicks c JOIN pages p ON c.page = p.page;
  CREATE STREAM dropped AS SELECT * FROM clicks;
  DROP STREAM dropped DELETE TOPIC;"
for topic in VISITS PER_MINUTE TITLED; do samsa consume $topic --from-beginning --max-messages 3; done
