CREATE TABLE contracts (id integer PRIMARY KEY, text text NOT NULL);
CREATE TABLE revisions (number serial PRIMARY KEY, text text NOT NULL);
INSERT INTO contracts VALUES (1, 'Draft');
