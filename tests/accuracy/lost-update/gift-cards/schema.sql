CREATE TABLE cards (id bigint PRIMARY KEY, cents bigint NOT NULL);
CREATE TABLE redemptions (id bigserial PRIMARY KEY, card bigint NOT NULL, cents bigint NOT NULL);
CREATE TABLE audit_log (id bigserial PRIMARY KEY, card bigint NOT NULL, accepted boolean NOT NULL);
INSERT INTO cards VALUES (7, 500000);
