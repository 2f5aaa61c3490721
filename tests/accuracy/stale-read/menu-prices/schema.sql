CREATE TABLE dishes (id int PRIMARY KEY, cents int NOT NULL, version int NOT NULL);
CREATE TABLE price_log (id bigserial PRIMARY KEY, dish int NOT NULL, cents int NOT NULL);
INSERT INTO dishes SELECT id, 1000, 1 FROM generate_series(0, 999) AS id;
