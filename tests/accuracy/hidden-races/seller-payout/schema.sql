CREATE TABLE sales (id serial PRIMARY KEY, amount integer NOT NULL);
CREATE TABLE payouts (id serial PRIMARY KEY, amount integer NOT NULL);
