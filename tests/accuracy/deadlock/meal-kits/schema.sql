CREATE TABLE pantry (ingredient text PRIMARY KEY, grams bigint NOT NULL);
CREATE TABLE portions (kit int, ingredient text, grams int NOT NULL, PRIMARY KEY (kit, ingredient));
CREATE TABLE metrics (name text PRIMARY KEY, total bigint NOT NULL);
INSERT INTO pantry SELECT unnest(ARRAY['beans', 'onion', 'rice', 'tomato']), 1000000;
INSERT INTO metrics VALUES ('requests', 0);
