CREATE TABLE members (id int PRIMARY KEY, team int NOT NULL, admin boolean NOT NULL);
CREATE TABLE teams (id int PRIMARY KEY);
CREATE TABLE audit_log (member int NOT NULL, action text NOT NULL);
-- Each team starts with two administrators.
INSERT INTO teams SELECT generate_series(0, 249);
INSERT INTO members SELECT id, id / 2, true FROM generate_series(0, 499) AS id;
