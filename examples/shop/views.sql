-- The tables of the connector "shop", with their columns, keys and indexes. Live queries read them directly.
IMPORT FOREIGN SCHEMA public FROM SERVER shop INTO public;

-- These totals are a view, because a query would read all orders for them, and because Redis needs them in a topic.
CREATE MATERIALIZED VIEW totals AS
  SELECT city, count(*) AS orders, sum(price) AS total FROM orders GROUP BY city;
