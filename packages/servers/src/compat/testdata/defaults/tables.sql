CREATE TABLE cities (name text PRIMARY KEY, country text NOT NULL, parts int);
CREATE TABLE people (id serial PRIMARY KEY, name text NOT NULL, mail text UNIQUE, city text REFERENCES cities)
  WITH (STORED = true);
CREATE TABLE posts (id int PRIMARY KEY, author int, title text, body text, price numeric, at timestamp)
  WITH (STORED = true);
CREATE INDEX by_name ON people (name);
CREATE INDEX by_words ON posts USING gin (to_tsvector('english', body));
CREATE INDEX by_letters ON posts USING gin (title gin_trgm_ops);

INSERT INTO cities VALUES ('Oslo', 'NO', 4), ('Lund', 'SE', 2);
-- 0.12 enforces neither UNIQUE nor REFERENCES, so its tables can have rows like the last one.
INSERT INTO people (name, mail, city) VALUES ('ann', 'a@shop', 'Oslo'), ('Zoe', 'z@shop', 'Lund'),
  ('Émile', 'e@shop', 'Oslo'), ('Max', 'a@shop', 'Turku');
INSERT INTO posts VALUES (1, 1, 'Walrus facts', 'Walruses are swimming north', 1.50, '2024-05-04 09:00:00'),
  (2, 2, 'Seal facts', 'Seals sleep on the ice', 20, '2024-05-05 09:00:00');

CREATE MATERIALIZED VIEW authors AS
  SELECT p.id, a.name, c.country FROM posts p JOIN people a ON a.id = p.author JOIN cities c ON c.name = a.city;
CREATE INDEX by_author ON authors (name);
CREATE MATERIALIZED VIEW in_stages WITH (PARTITIONS = 2) AS SELECT page, sum(id) AS total FROM clicks GROUP BY page;
CREATE MATERIALIZED VIEW shares AS SELECT country, sum(100 / parts) AS share FROM cities GROUP BY country;
SET 'auto.offset.reset' = 'earliest';
CREATE STREAM later_clicks WITH (KAFKA_TOPIC = 'LATER_CLICKS') AS SELECT page, id FROM clicks WHERE id > 1;
