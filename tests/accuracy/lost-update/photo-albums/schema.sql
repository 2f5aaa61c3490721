CREATE TABLE albums (id int PRIMARY KEY, layout jsonb NOT NULL, changed timestamptz);
CREATE TABLE photos (id int PRIMARY KEY, file text NOT NULL);
CREATE TABLE usage (endpoint text PRIMARY KEY, calls bigint NOT NULL);
INSERT INTO albums SELECT id, '{"photos": []}' FROM generate_series(0, 2) AS id;
INSERT INTO usage VALUES ('photos', 0);
