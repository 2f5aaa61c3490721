CREATE TABLE phones (id integer PRIMARY KEY, credit integer NOT NULL);
INSERT INTO phones VALUES (1, 0);
