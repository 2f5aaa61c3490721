CREATE TABLE cabins (leg text PRIMARY KEY, customer integer NOT NULL);
