CREATE TABLE contracts (id int PRIMARY KEY, state text NOT NULL);
CREATE TABLE signers (id int PRIMARY KEY, contract int NOT NULL, signed timestamptz);
CREATE INDEX ON signers (contract);
CREATE TABLE audit_trail (id bigserial PRIMARY KEY, signer int NOT NULL, action text NOT NULL);
INSERT INTO contracts SELECT id, 'sent' FROM generate_series(0, 499) AS id;
INSERT INTO signers SELECT id, id / 2 FROM generate_series(0, 999) AS id;
