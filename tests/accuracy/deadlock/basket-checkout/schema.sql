CREATE TABLE stock (product text PRIMARY KEY, allocated integer NOT NULL DEFAULT 0);
CREATE TABLE orders (number text NOT NULL);
CREATE TABLE order_lines (number text NOT NULL, product text NOT NULL);
INSERT INTO stock (product) VALUES ('filter'), ('kettle'), ('mug'), ('tea');
