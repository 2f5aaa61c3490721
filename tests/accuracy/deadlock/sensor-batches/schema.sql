CREATE TABLE batches (id bigint PRIMARY KEY);
CREATE TABLE sensors (id int PRIMARY KEY, samples int NOT NULL, total bigint NOT NULL);
INSERT INTO sensors SELECT id, 0, 0 FROM generate_series(1, 6) AS id;
