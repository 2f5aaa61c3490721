CREATE TABLE photos (id bigint PRIMARY KEY, uploaded timestamptz NOT NULL DEFAULT now());
CREATE TABLE thumbnails (photo bigint PRIMARY KEY, width int NOT NULL);
CREATE TABLE activity (id bigserial PRIMARY KEY, photo bigint NOT NULL, action text NOT NULL);
