-- The tables of the connector "shop", with their columns and keys.
IMPORT FOREIGN SCHEMA public FROM SERVER shop INTO public;

CREATE MATERIALIZED VIEW totals AS
  SELECT city, count(*) AS orders, sum(price) AS total FROM orders GROUP BY city;

-- The total and the items come from two tables. They always agree, because a view takes whole transactions.
CREATE MATERIALIZED VIEW customer_orders AS
  SELECT o.id, o.customer, o.city, o.price AS total,
    (SELECT json_agg(json_build_object('product', i.product, 'price', i.price::text) ORDER BY i.id)
     FROM items i WHERE i.order_id = o.id) AS items
  FROM orders o;

CREATE INDEX newest_orders ON customer_orders (customer, id DESC);
