CREATE TABLE orders (id int PRIMARY KEY, customer text COLLATE "sv-x-icu", total int);
INSERT INTO orders VALUES (1, 'Örjan', 10), (2, 'Zoe', 20), (3, 'ann', 30), (4, 'Åsa', 40);
INSERT INTO samsa_outbox.messages (kind, topic, key, value)
  VALUES ('job', 'shop.mails', NULL, '"from the outbox"'), ('event', 'shop.payments', '1', '{"cents":10}');
