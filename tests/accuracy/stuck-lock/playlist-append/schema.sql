CREATE TABLE entries (playlist int NOT NULL, position int NOT NULL, track bigint NOT NULL);
