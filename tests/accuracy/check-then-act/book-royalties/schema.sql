CREATE TABLE authors (id int PRIMARY KEY, cents_per_copy int NOT NULL);
CREATE TABLE statements (
    id int PRIMARY KEY,
    author int NOT NULL,
    copies int NOT NULL,
    paid boolean NOT NULL DEFAULT false
);
CREATE TABLE transfers (id bigserial PRIMARY KEY, statement int NOT NULL, cents int NOT NULL);
CREATE TABLE heartbeats (host text PRIMARY KEY, at timestamptz NOT NULL);
INSERT INTO authors SELECT id, 80 + 10 * id FROM generate_series(0, 3) AS id;
INSERT INTO statements SELECT id, id % 4, 25 * id FROM generate_series(1, 30) AS id;
