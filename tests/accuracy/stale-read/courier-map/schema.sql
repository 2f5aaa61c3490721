CREATE TABLE tracks (trip int NOT NULL, report int PRIMARY KEY, meters int NOT NULL);
CREATE TABLE positions (trip int PRIMARY KEY, report int NOT NULL, meters int NOT NULL);
