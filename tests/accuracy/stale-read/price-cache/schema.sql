CREATE TABLE products (id int PRIMARY KEY, revision int NOT NULL, cents bigint NOT NULL);
CREATE TABLE price_history (revision int PRIMARY KEY, cents bigint NOT NULL);
CREATE TABLE quotes (revision int NOT NULL, cents bigint NOT NULL);
INSERT INTO products VALUES (1, 1, 999);
INSERT INTO price_history VALUES (1, 999);
