CREATE TABLE counters (id int PRIMARY KEY, total int);
INSERT INTO counters VALUES (1, 0);
