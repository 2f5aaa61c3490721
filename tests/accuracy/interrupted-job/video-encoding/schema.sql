CREATE TABLE videos (id bigint PRIMARY KEY, ready boolean NOT NULL DEFAULT false);
CREATE TABLE segments (video bigint NOT NULL REFERENCES videos, number int NOT NULL);
